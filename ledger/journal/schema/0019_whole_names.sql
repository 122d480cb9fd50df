-- A name that is erased by law goes from every table of the desk, however it is written. Only the fields that have the whole
-- name are cleared: «Nguyễn Văn An» is not in «Nguyễn Văn Anh».

-- The words of a text, each between two spaces: decomposed, in lower case whatever the locale, and with the tone mark at the
-- end of its word, so that «Hoà» is «Hòa».
create function desk.words(written text) returns text language sql immutable strict as $$
    select regexp_replace(
        regexp_replace(' ' || lower(translate(normalize(written, nfkd), 'ĐÐ', 'đđ') collate "C") || ' ',
                       '[^a-zđ\u0300-\u036f]+', ' ', 'g'),
        '([\u0300\u0301\u0303\u0309\u0323])([^ ]*)', '\2\1', 'g')
$$;

-- Does a text have a name? Also as files are named: without marks, or without spaces. A longer name is somebody else's if
-- the register has it, or if the text is nothing but that name up to a comma, as a signer's is.
create function desk.names_in(written text, whole text) returns boolean language plpgsql stable strict as $$
declare
    wanted text;
    bare   text;
    there  text;
    other  text;
begin
    if written !~ '[^0-9 .,/-]' then
        return false;
    end if;
    wanted := desk.words(whole);
    if wanted = ' ' then  -- a name in another script
        return strpos(normalize(written), normalize(whole)) > 0;
    end if;
    bare := translate(regexp_replace(wanted, '[\u0300-\u036f]', '', 'g'), 'đ', 'd');
    there := desk.words(written);
    if strpos(there, wanted) > 0 then
        other := btrim(normalize(split_part(written, ',', 1), nfd));
        if other ~ '^([A-ZĐ][a-zđ\u0300-\u036f]*( |$))+$' and desk.words(other) like wanted || '_%'
           and strpos(btrim(substr(desk.words(other), length(wanted))), ' ') = 0 then
            there := substr(there, length(desk.words(other)));
        end if;
        for other in select desk.words(name) from ledger.names where strpos(desk.words(name), wanted) > 0 loop
            there := case when other = wanted then there else replace(there, other, ' - ') end;
        end loop;
    end if;
    return there like any (array['%' || wanted || '%', '%' || bare || '%',
                                 '% ' || replace(wanted, ' ', '') || ' %', '% ' || replace(bare, ' ', '') || ' %']);
end $$;

-- A record without the fields, and without the items of its lists, that have a name.
create function desk.cleared(fields jsonb, whole text) returns jsonb language sql stable strict as $$
    select coalesce(jsonb_object_agg(key, case when jsonb_typeof(value) = 'array' then
               (select coalesce(jsonb_agg(item order by n), '[]') from jsonb_array_elements(value) with ordinality items (item, n)
                 where desk.names_in(item #>> '{}', whole) is not true) else value end), '{}')
      from jsonb_each(fields)
     where jsonb_typeof(value) <> 'string' or not desk.names_in(value #>> '{}', whole)
$$;

-- The texts of a field, with those emptied that have a name.
create function desk.emptied(texts text[], whole text) returns text[] language sql stable strict as $$
    select array(select case when desk.names_in(one, whole) then '' else one end
                   from unnest(texts) with ordinality items (one, n) order by n)
$$;

-- A person's own drafts go with the name, and so do those about that person, but for the one that orders the erasure.
create function desk.goes_with(form desk.forms, erased text) returns boolean language sql immutable as $$
    select form.recorded is null and form.act <> 'person.erase'
       and (form.person = erased and form.owner is null or coalesce(form.place ->> 'person' = erased, false))
$$;

drop trigger names_leave_desks on ledger.names;
drop trigger names_leave_letterheads on ledger.names;
drop function desk.person_erased, desk.letterheads_erased;

create function desk.name_erased() returns trigger language plpgsql security definer set search_path = pg_catalog as $$
begin
    delete from desk.forms where desk.goes_with(forms, new.person);
    -- The version goes up, so that no check page from before confirms the form.
    with cleared as (
        select id, jsonb_agg(case when desk.names_in(field ->> 1, old.name)
                                    or field ->> 0 ~ '(^|[.])person$' and field ->> 1 = new.person
                                  then jsonb_build_array(field ->> 0, '') else field end order by n) as typed
          from (select id, typed from desk.forms where recorded is null for update) waiting,
               jsonb_array_elements(typed) with ordinality fields (field, n)
         group by id
    )
    update desk.forms set typed = cleared.typed, version = version + 1 from cleared
     where forms.id = cleared.id and forms.typed <> cleared.typed;
    update desk.forms set notices = array_remove(desk.emptied(notices, old.name), '')
     where desk.names_in(array_to_string(notices, ' - '), old.name);
    update desk.forms set person = '' where recorded is null and person = new.person and act <> 'person.erase';
    update desk.saves set typed = desk.emptied(typed, old.name), over = desk.emptied(over, old.name)
     where exists (select from unnest(typed || over) one where desk.names_in(one, old.name));
    update desk.saves set typed = array_replace(typed, new.person, ''), over = array_replace(over, new.person, '')
     where field ~ '(^|[.])person$' and new.person = any (typed || over);
    update desk.saves set person = '' where person = new.person;
    update desk.saves set over_person = '' where over_person = new.person;
    update desk.uploads set name = 'tệp' || coalesce(substring(name from '[.][A-Za-z]{3,4}$'), '')
     where desk.names_in(name, old.name);

    update desk.letterheads set settings = desk.cleared(settings, old.name) where desk.cleared(settings, old.name) <> settings;
    update desk.letterheads set person = '' where person = new.person;
    -- An issued paper stays as it was signed. Acts need something to call it by.
    update desk.papers
       set typed = desk.cleared(typed, old.name), document = '{"printed": "Văn bản"}' || desk.cleared(document, old.name)
     where desk.cleared(typed, old.name) <> typed or desk.cleared(document, old.name) <> document;
    update desk.papers set person = '' where person = new.person;

    delete from desk.letters where desk.names_in(letters::text, old.name);
    delete from desk.column_meanings where desk.names_in(heading, old.name);
    delete from desk.sessions where person = new.person and id_token <> '';  -- the provider's token has the name
    return null;
end $$;
create trigger names_leave_desks after update of name on ledger.names for each row
    when (new.name is null and old.name is not null) execute function desk.name_erased();
