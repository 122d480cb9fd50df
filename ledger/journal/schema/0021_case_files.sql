-- An inspector's case file (hồ sơ kiểm tra). Every role reads the journal, so a case lies at the desk: in backups, and in no
-- feed, search, bundle or letter. Ids are random, so that none tells how many other cases there are.

create table desk.cases (
    id      text primary key,
    title   text not null,
    season  text not null,
    scope   text not null,
    version int not null default 1,
    person  text not null,
    at      timestamptz not null default clock_timestamp()
);
comment on column desk.cases.version is 'goes up with each change of the title or the scope';
comment on column desk.cases.person is 'who opened it; here and in its other tables, empty once that name is erased';

create table desk.case_inspectors (
    case_id text not null references desk.cases on delete cascade,
    person  text not null,
    at      timestamptz not null default clock_timestamp(),
    primary key (case_id, person)
);
comment on table desk.case_inspectors is 'who sees a case, as long as they hold the role of an inspector';
create index case_inspectors_person on desk.case_inspectors (person);

create table desk.case_pins (
    id       text primary key,
    case_id  text not null references desk.cases on delete cascade,
    kind     text not null check (kind in ('SIGNAL', 'FIGURE', 'EVENT')),
    subject  text not null,
    position bigint not null,
    valid_on date,
    snapshot jsonb not null,
    person   text not null,
    at       timestamptz not null default clock_timestamp()
);
comment on column desk.case_pins.subject is 'the key of a signal, a unit with or without a criterion, or the position of an event';
comment on column desk.case_pins.position is 'the last event that the page knew from which it was pinned';
comment on column desk.case_pins.snapshot is 'the signal or the figure then. Events are not copied: their reasons may be erased';
create index case_pins_case on desk.case_pins (case_id);

create table desk.case_notes (
    id      text primary key,
    case_id text not null references desk.cases on delete cascade,
    pin     text references desk.case_pins on delete cascade,
    written text not null,
    person  text not null,
    at      timestamptz not null default clock_timestamp()
);
comment on column desk.case_notes.pin is 'null: the note is about the whole case';
create index case_notes_case on desk.case_notes (case_id);

create table desk.case_closings (
    id        text primary key,
    pin       text not null references desk.case_pins on delete cascade,
    outcome   text not null check (outcome in ('EXPLAINED', 'UPHELD')),
    written   text not null,
    position  bigint not null,
    positions bigint[] not null,
    person    text not null,
    at        timestamptz not null default clock_timestamp()
);
comment on table desk.case_closings is 'each time that a pinned signal was closed; the last one counts';
comment on column desk.case_closings.positions is 'the events of the signal then: it is open again when they are others';
create index case_closings_pin on desk.case_closings (pin);

create table desk.case_questions (
    pin      text not null references desk.case_pins on delete cascade,
    position bigint not null,
    primary key (pin, position)
);
comment on table desk.case_questions is 'the events that ask about a pinned matter; they name no case themselves';

grant select, insert, update, delete on desk.cases, desk.case_inspectors, desk.case_pins, desk.case_notes to thidua_app;
grant select, insert on desk.case_closings, desk.case_questions to thidua_app;

-- A text without its sentences that have a name. The rest of an inspector's note stays.
create function desk.without_name(written text, whole text) returns text language sql stable strict as $$
    select case when desk.names_in(kept, whole) then '[đã xóa theo quy định]' else kept end
      from (select coalesce(string_agg(case when desk.names_in(part[1], whole) then '[đã xóa theo quy định]' else part[1] end
                                       || part[2], '' order by n), '') as kept
              from regexp_matches(written, '([^.!?;\n]*)([.!?;\n]*\s*)', 'g') with ordinality sentences (part, n)) cleared
$$;

create function desk.name_leaves_cases() returns trigger language plpgsql security definer set search_path = pg_catalog as $$
begin
    update desk.cases set title = desk.without_name(title, old.name), scope = desk.without_name(scope, old.name), version = version + 1
     where desk.names_in(title, old.name) or desk.names_in(scope, old.name);
    update desk.case_notes set written = desk.without_name(written, old.name) where desk.names_in(written, old.name);
    update desk.case_closings set written = desk.without_name(written, old.name) where desk.names_in(written, old.name);
    delete from desk.case_inspectors where person = new.person;
    update desk.cases set person = '' where person = new.person;
    update desk.case_pins set person = '' where person = new.person;
    update desk.case_notes set person = '' where person = new.person;
    update desk.case_closings set person = '' where person = new.person;
    return null;
end $$;
create trigger names_leave_cases after update of name on ledger.names for each row
    when (new.name is null and old.name is not null) execute function desk.name_leaves_cases();

-- An erased text also goes where an inspector quoted it whole. One of a few letters could be anybody's words.
create function desk.text_leaves_cases() returns trigger language plpgsql security definer set search_path = pg_catalog as $$
declare
    gone constant text := '[đã xóa theo quy định]';
    quoted text;
begin
    for quoted in
        select one #>> '{}' from jsonb_path_query(convert_from(old.body, 'UTF8')::jsonb, 'strict $.**') one
         where jsonb_typeof(one) = 'string' and length(one #>> '{}') >= 12
    loop
        update desk.cases set title = replace(title, quoted, gone), scope = replace(scope, quoted, gone), version = version + 1
         where strpos(title, quoted) > 0 or strpos(scope, quoted) > 0;
        update desk.case_notes set written = replace(written, quoted, gone) where strpos(written, quoted) > 0;
        update desk.case_closings set written = replace(written, quoted, gone) where strpos(written, quoted) > 0;
    end loop;
    return null;
exception when data_exception then  -- a damaged text is erased all the same
    return null;
end $$;
create trigger texts_leave_cases after delete on ledger.erasable for each row execute function desk.text_leaves_cases();
