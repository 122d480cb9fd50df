"""Tell at the preview that a file has more rows than its act takes at once."""

from ledger.acts.act import Action
from ledger.office.desk.form_fields import Filled
from ledger.office.filling.filled_form import FilledForm
from ledger.tables import FileFault
from ledger.tables.table import TableReading


def check_row_limits(table: TableReading, form: FilledForm, action: Action) -> None:
    """Add an error for each list that is too long, and keep the file out of the form."""
    filled = Filled(form.typed)
    for name, field in action.body.model_fields.items():
        rows = len(filled.rows(name))
        for limit in field.metadata:
            if rows > (most := getattr(limit, "max_length", None) or rows):
                says = f"có {rows} dòng cần ghi, mỗi lần chỉ ghi được {most}; hãy chia nhỏ tệp"
                table.add(FileFault(table.file, 0, "", says))
                form.is_empty = True
