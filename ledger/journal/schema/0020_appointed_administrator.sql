-- Only who owns the ledger may appoint an administrator without one.
create trigger events_appointed_administrator before insert on ledger.events for each row
    when (new.topic = 'role.administrator-appointed.v1') execute function ledger.only_for_owner();
