"""Report in the preview that a file has more rows than its command accepts at once."""

from ledger.acts.act import Action
from ledger.desk.forms.form_fields import FormInput
from ledger.importing.documents.filled_form import FilledForm
from ledger.kernel.json_input import MAX_LIST_ENTRIES
from ledger.tables import FileFault
from ledger.tables.table import TableReading


def check_row_limits(table: TableReading, form: FilledForm, action: Action) -> None:
    """Add an error for each list that is too long, and keep the file out of the form."""
    form_values = FormInput(form.typed)
    for name, field in action.body.model_fields.items():
        limits = (getattr(limit, "max_length", None) for limit in field.metadata)
        most = min(filter(None, limits), default=MAX_LIST_ENTRIES)
        form.is_empty |= refuse_if_too_long(table, len(form_values.row_numbers(name)), most)


def refuse_if_too_long(table: TableReading, rows: int, most: int = MAX_LIST_ENTRIES) -> bool:
    """Return whether a file has too many rows to record; if so, add the error."""
    if rows > most:
        says = f"có {rows} dòng cần ghi, mỗi lần chỉ ghi được {most}; hãy chia nhỏ tệp"
        table.add(FileFault(table.file, 0, "", says))
    return rows > most
