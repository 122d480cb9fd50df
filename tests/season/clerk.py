"""Acts as people fill them in on the desk's forms: any act of the table, in any ledger.

The clerk knows no act by heart. It takes the place, the proposals and the choices that the act's
form offers, types something into the rest, and mends what the form then says is wrong.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from contextvars import copy_context
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from functools import partial
from hashlib import sha256
from random import Random

from api.desk.forms.form_trials import try_form
from api.desk.forms.places import choose_place
from ledger.acts.act import ACTIONS, Action
from ledger.acts.custom_regulations import current_scopes, rights_among
from ledger.acts.rehearsal import NoPreview, rehearse
from ledger.aggregates.scorecard.stages import only_council_changes
from ledger.desk.drafts.forms import Form
from ledger.desk.drafts.rebasing import new_form
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.form_fields import PREFILLED_MARKER, FormField, FormInput
from ledger.desk.forms.reprimand_batch import place_with_month_batch
from ledger.kernel.actors import Actor
from ledger.kernel.fields import example_of
from ledger.kernel.refusals import LedgerError
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.questions.organising.directory import people
from ledger.questions.organising.present_roles import work_context
from ledger.rulebook.steps import has_meeting
from tests.season.not_played import NOT_REACHED
from tests.season.oracle import Put
from tests.season.starts import REGULATIONS

THE_YEAR = (
    "results.record", "results.cancel", "cluster.adjust",
    *["scorecard.submit", "scorecard.enter"] * 4, "cluster.submit-scores", "reprimand.forward",
    "cluster.open-reviews", "party-rating.record-units", "cluster.score", "scorecard.adjust",
    "cluster.adjust", "scorecard.apply-reprimand", "cluster.confirm-changes",
    "cluster.complete-reviews", "cluster.notify-results", "dispute.raise", "guidance.issue",
    "cluster.hold-preparatory", "dispute.escalate", "cluster.verify-scores", "dispute.decide",
    "conduct.confirm-conditions", "cluster.hold-conference", "award.nominate", "grade.decide-all",
    "grade.decide", "cluster.receive-files", "cluster.find-standards", "cluster.publish-awards",
    "award.propose-all", "inquiry.ask", "award.decide-all", "award.cancel", "inquiry.answer",
)  # fmt: skip
"""The main line of a year. Half of all acts follow it, so that a walk comes far."""
SHARES = (100, 97, 93, 90, 90, 86, 80)
"""Of a hundred points, how many a criterion gets."""
TRIES = 4


def roles_today(ledger: Ledger) -> list[Actor]:
    """Return everybody in each role that they hold today."""

    def ask() -> list[Actor]:
        ledger.cache.refresh()
        return [
            Actor(person=one.person, body=role.body, role=role.role)
            for one in people(ledger)
            for role in work_context(ledger, one.person, ledger.today()).roles
        ]

    return copy_context().run(ask)  # the cache is for this context only


class Clerk:
    """Somebody who sits at every desk of a ledger in turn."""

    def __init__(self, rng: Random, ledger: Ledger, left_out: frozenset[str]) -> None:
        self.rng, self.ledger, self.typed = rng, ledger, 0
        walks_own = ("event.declare-error", "event.object", "award.close-review")
        never = {*left_out, *NOT_REACHED, *walks_own}
        self.acts = [name for name in ACTIONS if name not in never]
        self.year = [name for name in THE_YEAR if name in self.acts]
        self.tables = False
        """Whether a review that has not begun is entered from its cluster's table."""
        self.near: Sequence[str] = ()
        self.days_off: Sequence[int] = (0, 0, 1, 9, 40)
        """By how many days a typed day lies from today."""
        self.redates = False
        """Whether a day that the form proposes for the act is typed anew."""
        self.shares: Sequence[int] = SHARES
        self.usual = {"document"}
        """The kinds of optional fields that are mostly filled in."""
        self.last_try: Callable[[], object] | None = None
        """Rehearses the last form that could be read."""

    def next(self, near: Sequence[str] = (), act: str = "") -> Put | None:
        """Return an act that its form found nothing wrong with, about `near` codes if it can."""
        self.near = near
        return copy_context().run(self._next, act)

    def _next(self, wanted: str) -> Put | None:
        self.ledger.cache.refresh()
        everybody = roles_today(self.ledger)
        for _ in range(1 if wanted else 3):
            in_line = self.year and not self.near and self.rng.random() < 0.5
            act = wanted or (self.year.pop(0) if in_line else self.rng.choice(self.acts))
            allowed = [by for by in everybody if self._may(by, act)]
            self.rng.shuffle(allowed)
            allowed.sort(key=lambda by: by.body not in self.near)
            for by in (allowed * 2)[:3]:
                with suppress(LedgerError):  # a page would say so
                    if put := self._filled_in(by, ACTIONS[act]):
                        return put
        return None

    def fills_in(self, by: Actor, act: str, near: Sequence[str] = ()) -> Put | None:
        """Return an act as one person fills in its form; None if the form takes nothing."""

        def fill_in() -> Put | None:
            self.ledger.cache.refresh()
            with suppress(LedgerError):
                return self._filled_in(by, ACTIONS[act])
            return None

        self.near = near
        return copy_context().run(fill_in)

    def refusals(
        self, by: Actor, act: str, place: dict[str, str], times: int
    ) -> Iterator[LedgerError | None]:
        """Fill in a form so many times; for each that can be read, yield its refusal or None."""
        self.days_off = (0,)
        for n in range(times):
            self.last_try, self.redates = None, n > times / 2
            with suppress(LedgerError):
                self._filled_in(by, ACTIONS[act], place)
            self.usual.add("checks")  # an act may be possible only for some units
            if self.last_try:
                try:
                    with suppress(NoPreview):
                        self.last_try()
                except LedgerError as refusal:
                    yield refusal
                else:
                    yield None

    def _may(self, by: Actor, act: str) -> bool:
        return any(r.role is by.role for r in rights_among(current_scopes(self.ledger, by), act))

    def _filled_in(self, by: Actor, action: Action, given: dict | None = None) -> Put | None:
        if "position" in action.parameters:  # a name is corrected on the page «Sửa sai»
            streams = [
                s
                for kind in ("unit/", "cluster/", "body/", "season/")
                for s in self.ledger.journal.streams(kind)
            ]
            path = {"position": self.ledger.journal.history(self.rng.choice(streams))[0].position}
            body = {"name": f"Tên đúng {self.rng.randrange(1000)}", "reason": "viết sai"}
            return Put(action.name, path, body, (by.person, by.body, by.role.value), None)
        asked = dict(given or {})
        while (
            place := choose_place(self.ledger, by, action, asked)
        ).fields_to_ask and not place.unavailable:
            field = place.fields_to_ask[0]
            if field.name in asked:
                return None
            asked[field.name] = self._one_of(field) or field.value or place.fields_to_ask[-1].value
        if place.unavailable:
            return None
        where = {name: place.codes[name] for name in action.parameters}
        choices = Choices(self.ledger, by, action, place.codes)
        typed, faults = new_form(self.ledger, by, action.name, place.codes), {}
        tables = {"cluster.adjust": self._a_table, "cluster.verify-scores": self._a_cut}
        if action.name in tables and (table := tables[action.name](by, where, choices)):
            return table
        head = self.ledger.journal.head()[0]
        for _ in range(TRIES):
            fields = draw_fields(action.body, FormInput(typed, faults), choices=choices)
            typing = _Typing(self, action, choices, FormInput(typed), first=not faults)
            typed = [*typing.all(fields)]
            form = Form("", by, action.name, where, typed, 0, datetime.now(UTC), None, head)
            found = try_form(self.ledger, form)
            if found.body is not None:
                at = place_with_month_batch(self.ledger, form, found.body)
                self.last_try = partial(rehearse, self.ledger, action.name, at, found.body, by=by)
            if not (faults := found.faults):
                body = found.body.model_dump(exclude_unset=True)
                path = action.parse_path(at)
                who = by.person, by.body, by.role.value
                return Put(action.name, path, body, who, body.pop("on", None))
        return None

    def _a_table(self, head: Actor, where: dict[str, str], choices: Choices) -> Put | None:
        """Return the table of a unit whose review has not begun, as the standing body enters it."""
        stages = {unit: choices.card_of(unit).stage for unit in choices.names_of_units}
        units = [
            unit for unit, stage in stages.items() if stage in {"EMPTY", "MISSING", "SUBMITTED"}
        ]
        clerks = [by for by in roles_today(self.ledger) if by.role == "STANDING_BODY"]
        if not (self.tables and units and clerks):
            return None
        unit, by, rules = self.rng.choice(units), clerks[0], choices.rules
        leaves, now = choices.leaves_of(unit), choices.figures_of(unit)
        row = {"unit": unit, "opened": rules.scoring.self, "completed": True}
        if stages[unit] != "SUBMITTED":
            now = {code: leaf.span()[1] for code, leaf in leaves.items()}
            row["first"] = [{"criterion": code, "points": most} for code, most in now.items()]
            ways = ("sent late", "sent nothing", "scored by the cluster", "scored by the cluster")
            way = self.rng.choice(ways) if rules.scoring.self else ""
            missing = {"missing": "Quá hạn chưa gửi"} if stages[unit] == "EMPTY" else {}
            if way == "sent nothing" and missing:
                row, now = {"unit": unit, **missing}, {}
            elif way == "scored by the cluster":
                row |= {"unsent": True, "opened": False, **missing}
        row["agreed"] = (
            bool(now) and head.role == "HEAD" and rules.scoring.agreed and self.rng.random() < 0.5
        )
        meets = row["agreed"] and has_meeting(rules, "PREPARATORY")
        came = {one: {"unit": one, "at_preparatory": True} for one in stages if meets}
        cut = [code for code in now if now[code] >= 1 and leaves[code].scored_by == "SELF"][:1]
        lines = [{"unit": unit, "criterion": c, "seen": now[c], "points": now[c] - 1} for c in cut]
        if row["agreed"] and cut:
            row |= {
                "unsettled": cut,
                "dissents": [{"criterion": cut[0], "reason": "Chưa nhất trí"}],
            }
        paper = {"printed": f"Biên bản số {self.ledger.journal.head()[0]}/BB"}
        body = {
            "table": [came.pop(unit, {}) | row, *came.values()],
            "lines": lines,
            "reason": "Thiếu",
        }
        is_own = head.role == "STANDING_BODY"
        body |= {"documents": [paper]} if is_own else {"on_behalf_of": head.body, "source": paper}
        return Put("cluster.adjust", where, body, (by.person, by.body, by.role.value), None)

    def _a_cut(self, by: Actor, where: dict[str, str], choices: Choices) -> Put | None:
        """Return a verification that takes a point from a card, where the regulation lets it."""
        lines = [
            {"unit": unit, "criterion": code, "seen": now, "points": now - 1, "reason": "Thiếu"}
            for unit in choices.names_of_units
            if choices.card_of(unit).waits_for_council(choices.rules)
            for code, now in choices.figures_of(unit).items()
            if now >= 1
        ]
        if not (self.tables and lines) or only_council_changes(choices.rules):
            return None
        paper = {"printed": f"Báo cáo số {self.ledger.journal.head()[0]}/BC"}
        cites = {"cited_numbers": "1/UBND-VP"} if len(lines) % 2 else {}
        body = {"lines": [self.rng.choice(lines) | cites], "document": paper}
        return Put("cluster.verify-scores", where, body, (by.person, by.body, by.role.value), None)

    def _one_of(self, field: FormField) -> str:
        known = [code for code in field.choices if code]
        near = [code for code in known if code in self.near]
        if "" in field.choices and field.kind == "select" and not near and self.rng.random() < 0.5:
            return ""
        return self.rng.choice(near or known or [""])


class _Typing:
    """One round of filling in a form: at first all of it, then what is wrong."""

    def __init__(
        self, clerk: Clerk, action: Action, choices: Choices, filled: FormInput, *, first: bool
    ) -> None:
        self.clerk, self.rng, self.action, self.choices = clerk, clerk.rng, action, choices
        self.filled, self.first = filled, first

    def all(self, fields: Sequence[FormField], *, wanted: bool = True) -> Iterator[tuple[str, str]]:
        usual = self.clerk.usual
        for field in fields:
            needed = (
                bool(field.faults)
                or (self.clerk.redates and field.name == "on")
                or field.name.startswith("approver.")
                or (wanted and field.required and not field.has_input)
            )
            chance = 0.85 if field.kind in usual or field.name.endswith("reason") else 0.2
            may = wanted and self.first and not field.seldom and not field.has_input
            yield from self.field(field, anew=needed or (may and self.rng.random() < chance))

    def field(self, field: FormField, *, anew: bool) -> Iterator[tuple[str, str]]:
        if field.kind in {"document", "record"}:
            yield from self.all(field.parts, wanted=anew or field.has_input)
        elif field.kind == "rows":
            yield from self.rows(field, anew=anew)
        elif field.kind in {"union", "fold"}:
            yield from self.all(field.parts, wanted=False)
        elif field.kind in {"checks", "ordered"}:
            known = [*field.choices]
            many = self.rng.choice((1, 2, len(known), len(known)))
            marked = self.rng.sample(known, min(many, len(known))) if anew else field.values
            yield from ((field.name, code) for code in marked)
        elif field.kind != "upload":
            dropped = (
                field.faults and field.value and not field.required and self.rng.random() < 0.5
            )
            if not dropped:
                yield field.name, self.value(field) if anew else field.value

    def rows(self, field: FormField, *, anew: bool) -> Iterator[tuple[str, str]]:
        for row in field.rows:
            if row.is_wrong and field.rows[1:] and self.rng.random() < 0.3:
                continue
            filled = self.filled.is_filled(f"{field.name}.{row.number}.")
            wanted = anew or filled or (self.first and field.required) or row.is_wrong
            yield f"{field.name}.{row.number}.{PREFILLED_MARKER}", row.prefilled_names
            yield from self.all(row.fields, wanted=wanted)

    def value(self, field: FormField) -> str:  # noqa: PLR0911 — one case for each kind of field
        if field.name.startswith("approver."):  # its three fields must name one role
            second = [by for by in roles_today(self.clerk.ledger) if by.role == "COUNCIL"]
            return str(getattr(second[0], field.name.partition(".")[2])) if second else ""
        if field.choices:
            return self.clerk._one_of(field)
        match field.kind:
            case "hidden" | "address":
                return field.value
            case "check":
                return "1"
            case "day":
                return viet_day(self.day(field.name))
            case "month":
                return f"{self.day(field.name):%m/%Y}"
            case "points":
                return str(self.points(field.name)).replace(".", ",")
            case "count" | "event":
                return str(self.rng.choice((1, 1, 3, 5)))
        return self.text(field.name)

    def day(self, name: str) -> date:
        ahead = name.endswith(("to_day", "last_day", "until", "due", "deadline", "ends_on"))
        days = self.rng.choice(self.clerk.days_off)
        return self.clerk.ledger.today() + timedelta(days=days if ahead else -days)

    def points(self, name: str) -> Decimal:
        row = name.rpartition(".")[0] + "." * ("." in name)
        unit = self.filled.value(f"{row}unit") or self.choices.one_unit
        leaves = (self.choices.leaves_of(unit) if unit else None) or self.choices.leaves
        leaf = leaves.get(self.filled.value(f"{row}criterion"))
        if leaf is None:
            return Decimal(self.rng.choice((0, 1, 10)))
        if leaf.type == "penalty":
            return -min(leaf.max, Decimal(self.rng.choice((0, 0, 1, 2))))
        points = leaf.max * self.rng.choice(self.clerk.shares) / 100
        points -= self.rng.choice((0, Decimal("0.01")))
        return max(points, Decimal(0)).quantize(Decimal("0.01"))

    def text(self, name: str) -> str:
        self.clerk.typed += 1
        last, n = (
            name.rpartition(".")[2],
            f"{self.clerk.ledger.journal.head()[0]}{self.clerk.typed}",
        )
        own = {
            "printed": f"Quyết định số {n}/QĐ-UBND",
            "name": f"Tên {n}",
            "code": f"M{n}",
            "measured": "100",
            "year": str(2010 + self.clerk.typed % 10),
            "text": self.rng.choice(REGULATIONS).replace('\nid = "', f'\nid = "q{n}-', 1),
        }
        if last.endswith(("sha256", "mark")):
            return sha256(n.encode()).hexdigest()
        field = self.action.body.model_fields.get(name)
        example = example_of(field) if field else None
        if isinstance(example, list):
            example = example[0]
        return own.get(last) or str(example or f"Nội dung {n}")
