-- A wrong clock stops recording, and one recorded step brings the journal's time back (ADR 60).

create table desk.clocks (
    seen_by text primary key,
    anchor  double precision,
    doubt   text,
    jumped  double precision
);
comment on table desk.clocks is 'not in backups: what speaks against the clock of this server';
comment on column desk.clocks.seen_by is 'the boot of a machine that runs the service, or «witness»';
comment on column desk.clocks.anchor is 'the true time less that machine''s monotonic clock, in seconds';
comment on column desk.clocks.doubt is 'why nothing is recorded; null once the clock is right or confirmed';
comment on column desk.clocks.jumped is 'the anchor that holds if the administrator confirms the clock';

grant select, insert, update, delete on desk.clocks to thidua_app;

create or replace function ledger.head_forward() returns trigger language plpgsql as $$
begin
    if new.position < old.position or new.recorded_at < old.recorded_at and new.position <> old.position + 1 then
        raise exception 'the head of the journal never goes back';
    end if;
    return new;
end $$;

-- Only the owner can lower the time: ledger.advance never does.
create function ledger.time_set_back() returns trigger language plpgsql as $$
begin
    if not exists (select from ledger.events where notification_id = new.position and topic = 'log.clock-confirmed.v1') then
        raise exception 'the time of the journal goes back only with an event that says so';
    end if;
    -- What was dated by the wrong clock would stay valid, or wait, until that time comes.
    delete from desk.sessions where seen > new.recorded_at;
    delete from desk.guesses where last > new.recorded_at;
    delete from desk.letter_rounds where day > (new.recorded_at at time zone 'Asia/Ho_Chi_Minh')::date;
    update desk.letters set queued = new.recorded_at, due = new.recorded_at where queued > new.recorded_at;
    update ledger.local_accounts set invited_until = invited_until - (old.recorded_at - new.recorded_at)
     where invited_until > old.recorded_at;
    return null;
end $$;
create constraint trigger time_set_back after update of recorded_at on ledger.head
    deferrable initially deferred for each row
    when (new.recorded_at < old.recorded_at) execute function ledger.time_set_back();
