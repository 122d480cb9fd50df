-- A nightly backup that does not run says nothing, so each one that succeeds leaves a note, whose age is shown.

create table desk.last_backup (
    single   boolean primary key default true check (single),
    made_at  timestamptz not null,
    position bigint not null
);
comment on table desk.last_backup is 'not in backups: a restored ledger has to be backed up in its new place';
comment on column desk.last_backup.position is 'the last event in that backup';

grant select on desk.last_backup to thidua_app;
