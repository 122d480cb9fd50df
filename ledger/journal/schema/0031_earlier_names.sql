-- A name that was replaced is kept, so that a vote shows the voter's name of that day. The service can only read these rows.
-- They are erased with the present name, and leave the desk as it does.

create table ledger.earlier_names (
    council text not null,
    person  text not null,
    until   bigint not null,
    name    text
);
comment on column ledger.earlier_names.until is 'the position of the event that replaced the name';

create function ledger.name_replaced() returns trigger language plpgsql security definer set search_path = pg_catalog as $$
begin
    if new.name is null then
        update ledger.earlier_names set name = null where (council, person) = (new.council, new.person);
    else
        insert into ledger.earlier_names select new.council, new.person, coalesce(max(notification_id), 0), old.name
          from ledger.events where originator_id = 'name-register/' || new.council;
    end if;
    return null;
end $$;
-- Deferred until the act's event is stored.
create constraint trigger names_replaced after update of name on ledger.names initially deferred for each row
    when (new.name <> old.name) execute function ledger.name_replaced();
create trigger names_take_earlier after update of name on ledger.names for each row
    when (new.name is null) execute function ledger.name_replaced();

create trigger earlier_names_leave_desks after update of name on ledger.earlier_names for each row
    when (new.name is null and old.name is not null) execute function desk.name_erased();
create trigger earlier_names_leave_cases after update of name on ledger.earlier_names for each row
    when (new.name is null and old.name is not null) execute function desk.name_leaves_cases();

grant select on ledger.earlier_names to thidua_app;
