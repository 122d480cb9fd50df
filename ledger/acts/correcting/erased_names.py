"""Find a person's name in the web app's working data, and report what erasing it would change.

Erasing a name clears the fields that contain it, and renames attached files. It deletes the
person's own drafts, drafts about the person, unsent emails with the name, and all spreadsheets that
wait to be read. A database trigger does that (`desk.name_erased`), in the command's transaction.

The data is outside the journal, in the SQL schema `desk`:

- `forms`: drafts of a command (`act`) by an organisation (`body`); `typed` is [field, value] pairs.
- `saves`: the values `typed` into each field of a shared draft, at its save number `n`.
- `papers`, `letters`, `office_files`: generated documents, emails and uploaded spreadsheets.

The SQL function `desk.names_in(text, name)` matches the whole name in any case, and also without
diacritics or spaces, as in file names. A longer name counts as another person's if the register has
it, or if it fills a field by itself.
"""

from collections.abc import Iterator

from ledger.acts.policy import TABLE
from ledger.journal.statements import Write
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now

ERASED = "_erased:"
"""The prefix of a field name in `desk.saves` which records that an erasure emptied the field."""

# Adds an empty save named `ERASED` + field for each saved field (`s`) in which a value (`one`) has
# a present or earlier name of the person (`held`), or is the person's id in a `person` field.
_MARK_ERASED_FIELDS = """
    insert into desk.saves (form, n, field, typed, page, person)
    select distinct s.form, (select max(n) + 1 from desk.saves where form = s.form),
           %s::text || s.field, '{}'::text[], '', ''
      from desk.saves s join (
        select council, person, name from ledger.names
        union select council, person, name from ledger.earlier_names
      ) held on held.council = %s and held.person = %s
     where exists (select from unnest(s.typed) one where desk.names_in(one, held.name)
                       or s.field ~ '(^|[.])person$' and one = held.person)
        on conflict do nothing
"""
# In unsubmitted drafts of a meeting, empties `X.title` where `X.member` is the person and the title
# is the one in the register of names (`held`). `->> 0` is a field's name, and `->> 1` its value.
_CLEAR_MEMBER_TITLES = """
    with cleared as (
        select id, jsonb_agg(
                   case when field ->> 0 like '%%.title' and btrim(field ->> 1) = held.title
                         and exists (select from jsonb_array_elements(typed) other
                                      where other ->> 0 = replace(field ->> 0, '.title', '.member')
                                        and other ->> 1 = held.person)
                        then jsonb_build_array(field ->> 0, '') else field end order by n) as typed
          from ledger.names held, desk.forms,
               jsonb_array_elements(typed) with ordinality fields (field, n)
         where recorded is null and act = 'meeting.hold' and held.council = %s and held.person = %s
         group by id
    )
    update desk.forms set typed = cleared.typed, version = version + 1 from cleared
     where forms.id = cleared.id and forms.typed <> cleared.typed
"""
# Returns rows of (key of `_EFFECT_MESSAGES`, organisation, command, count); '' where none applies.
# `desk.cleared` is the JSON without the fields that have the name, `desk.goes_with` is whether a
# draft (`f`) is deleted with the person, and an email whose `ended` is null is still unsent.
_COUNT_AFFECTED = """
    select 'letterhead', office, '', count(*) from desk.letterheads
     where desk.cleared(settings, %(name)s) <> settings group by office
    union all
    select 'paper', office, '', count(*) from desk.papers
     where desk.cleared(typed, %(name)s) <> typed or desk.cleared(document, %(name)s) <> document
     group by office
    union all
    select 'field', body, act, count(*) from desk.forms, jsonb_array_elements(typed) field
     where desk.names_in(field ->> 1, %(name)s) and not desk.goes_with(forms, %(person)s)
        or field ->> 0 ~ '(^|[.])person$' and field ->> 1 = %(person)s
     group by body, act
    union all
    select 'file', f.body, act, count(*) from desk.forms f join desk.uploads u on u.form = f.id
     where desk.names_in(u.name, %(name)s) and not desk.goes_with(f, %(person)s)
     group by f.body, act
    union all
    select 'form', body, act, count(*) from desk.forms
     where desk.goes_with(forms, %(person)s) group by body, act
    union all
    select 'letter', '', '', count(*) from desk.letters
     where ended is null and (person = %(person)s or desk.names_in(letters::text, %(name)s))
    union all
    select 'table', '', '', count(*) from desk.office_files
    order by 1, 2, 3
"""
_EFFECT_MESSAGES = {
    "letterhead": "thể thức văn bản của {office}: ô có tên này bị để trống",
    "paper": "{n} văn bản đã lập của {office}: ô có tên này bị để trống",
    "field": "bản nháp «{act}» của {office}: {n} ô nêu người này bị để trống",
    "file": "bản nháp «{act}» của {office}: {n} tệp bị đổi tên; hãy xem lại nội dung tệp",
    "form": "{n} bản nháp «{act}» của {office} bị xóa, vì là của riêng hoặc về chính người này",
    "letter": "{n} thư chưa gửi bị xóa",
    "table": "{n} bảng tính đang chờ nạp bị xóa, vì có thể có tên này; cần thì gửi lại",
}
"""In order: fields are emptied in a letterhead, in generated documents and in a draft; attached
files are renamed; and drafts, unsent emails and waiting spreadsheets are deleted."""


def earlier_names(ledger: Ledger, council: str, person: str) -> list[str]:
    """Return the names that a person had before; they are erased with the present one."""
    query = "select name from ledger.earlier_names where (council, person) = (%s, %s) order by 1"
    return [name for name in ledger.column(query, (council, person)) if name]


def mail_addresses(ledger: Ledger, person: str) -> list[str]:
    """Return the e-mail addresses of a person's accounts; they are erased with the name."""
    query = "select email from ledger.accounts where person = %s and email is not null order by 1"
    return ledger.column(query, (person,))


def contains_name(ledger: Ledger, text: str, name: str) -> bool:
    """Return whether a text contains a whole name, ignoring case and diacritics."""
    [(has_name,)] = ledger.rows("select desk.names_in(%s, %s)", (text, name))
    return bool(has_name)


def mark_fields_write(council: str, person: str) -> Write:
    """Return the SQL that marks the fields of shared forms which an erasure is about to empty.

    The marks stop a form that is still open in a browser from saving the name again.
    """
    return _MARK_ERASED_FIELDS, (ERASED, council, person)


def clear_titles_write(council: str, person: str) -> Write:
    """Return the statement that empties a member's title on forms; it runs before the erasure."""
    return _CLEAR_MEMBER_TITLES, (council, person)


def erasure_effects(ledger: Ledger, person: str, name: str) -> Iterator[str]:
    """Yield in Vietnamese how erasing a name changes the `desk` tables, without quoting it."""
    rows = ledger.rows(_COUNT_AFFECTED, {"person": person, "name": name})
    office_names = names_now(ledger)
    for kind, office, command, count in rows:
        if count:
            command_title = TABLE[command].says if command in TABLE else command
            yield _EFFECT_MESSAGES[kind].format(
                n=count, office=office_names.get(office, office), act=command_title
            )
