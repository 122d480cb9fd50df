"""A hat (tư cách): the role in which a person is working, and the links for that role.

A person may have several roles. Each has its own pages (its "desk", such as `/desk/PC:HEAD`) and
shortcuts to the pages that it uses most. An "act" is a command, which the user submits through
a form. The standing body is the council's secretariat: as "clerk", it may enter commands on
behalf of other organisations, from their paper documents.
"""

from collections.abc import Mapping
from typing import NamedTuple
from urllib.parse import urlencode

from api.pages.current_page import address
from ledger.acts.act import ACTIONS
from ledger.acts.custom_regulations import current_scopes, is_called_for, rights_among, scopes_of
from ledger.acts.guard import allows, is_open
from ledger.acts.offering import offer_of
from ledger.acts.policy import TABLE
from ledger.acts.proxy_entry import rights_open_to_proxy
from ledger.acts.rights import Right
from ledger.acts.scope import Scope
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.questions.organising.directory import is_former_standing_body

_LEADERS = (
    ("Bộ tiêu chí", "criteria.issue"),
    ("Chấm điểm đơn vị", "scorecard.enter"),
    ("Rà soát điểm", "cluster.adjust"),
    ("Chấm tiêu chí được giao", "cluster.score"),
    ("Họp trừ bị", "cluster.hold-preparatory"),
    ("Hội nghị tổng kết", "cluster.hold-conference"),
)
SHORTCUTS: Mapping[Role, tuple[tuple[str, str], ...]] = {
    Role.MEMBER: (("Tự chấm điểm", "scorecard.submit"), ("Phiếu của đơn vị", "/own-card")),
    Role.HEAD: _LEADERS,
    Role.DEPUTY: _LEADERS,
    Role.COUNCIL: (
        ("Phiên họp", "/session"),
        ("Thẩm định điểm", "cluster.verify-scores"),
        ("Xếp loại", "grade.decide-all"),
        ("Đề nghị khen thưởng", "award.propose-all"),
    ),
    Role.DISTRICT: (
        ("Quyết định khen thưởng", "award.decide-all"),
        ("Số lượng khen thưởng", "guidance.issue"),
    ),
    Role.CITY: (("Quyết định khen thưởng", "award.decide-all"),),
    Role.INSPECTORATE: (("Thanh tra, kiểm tra", "/inspections"),),
    Role.ADMIN: (
        ("Người và vai trò", "/roles"),
        ("Thêm người", "/people"),
        ("Tài khoản đăng nhập", "/accounts"),
        ("Khóa đọc số liệu", "/reading-passes"),
    ),
    Role.OFFICE: (("Văn bản phê bình, nhắc nhở", "reprimand.forward"),),
    Role.PARTY_ORG_COMMITTEE: (("Xếp loại tổ chức đảng", "party-rating.record-units"),),
    Role.PARTY_INSPECTION: (("Xếp loại tổ chức đảng", "party-rating.record-units"),),
    Role.PARTY_COMMITTEE: (("Xếp loại tổ chức đảng", "party-rating.record-units"),),
    Role.SCORER: (("Chấm tiêu chí được giao", "cluster.score"),),
    Role.STANDING_BODY: (
        ("Phiên họp", "/session"),
        ("Bộ tiêu chí", "criteria.issue"),
        ("Nhập điểm tự chấm", "/loads/cluster.submit-scores"),
        ("Chấm điểm đơn vị", "scorecard.enter"),
        ("Rà soát điểm", "cluster.adjust"),
        ("Chấm tiêu chí được giao", "cluster.score"),
        ("Thẩm định điểm", "cluster.verify-scores"),
        ("Xếp loại", "grade.decide-all"),
        ("Đề nghị khen thưởng", "award.propose-all"),
        ("Danh sách đơn vị", "/unit-list"),
        ("Nạp năm thi đua từ tệp", "/season-files"),
    ),
}
"""Each role's shortcuts, as pairs of a label and either a command's name or a path."""
_OF_SEASON = frozenset({"/work", "/own-card", "/session", "/inspections"})
"""Pages that each season has."""


class Hat(NamedTuple):
    """Who works here, for which body and in which role."""

    actor: Actor
    title: str = ""
    """What the role is called here, such as Khối trưởng."""
    seasons: tuple[str, ...] = ()
    """The seasons in which the role works, the running one first."""
    season: str | None = None
    """The season that the page is about, if it is one of several: links to other pages keep it."""
    scopes: tuple[Scope, ...] = (Scope(),)
    """The contexts that decide the role's rights: for the page's season, else for each season."""
    is_former: bool = False
    """Whether another organisation is now the secretariat. Forms for earlier days still open."""

    def rights(self, act: str) -> tuple[Right, ...]:
        """Return who may submit an act here; nobody, if the regulation does not have it."""
        return rights_among(self.scopes, act)

    def may(self, act: str) -> bool:
        """Return whether this role is one of those that may submit an act here."""
        return any(right.role is self.actor.role for right in self.rights(act))

    def may_enter(self, act: str) -> bool:
        """Return whether this role may enter a command on behalf of others, as their clerk."""
        is_clerk = self.actor.role is Role.STANDING_BODY and not self.is_former
        return is_clerk and bool(rights_open_to_proxy(TABLE[act], self.rights(act)))

    @classmethod
    def at_work(
        cls, ledger: Ledger, actor: Actor, title: str, seasons: tuple[str, ...], season: str | None
    ) -> Hat:
        """Return the hat of a role that works in some seasons, on a page about one or none."""
        scopes = scopes_of(ledger, actor, [season]) if season else current_scopes(ledger, actor)
        page_seasons = [scope.season for scope in scopes if scope.season and scope.season_state]
        is_former = bool(page_seasons) and all(
            is_former_standing_body(ledger, actor, code) for code in page_seasons
        )
        return cls(actor, title, seasons, scopes=scopes, is_former=is_former).for_season(season)

    @property
    def url_part(self) -> str:
        """Return the organisation and role as they appear in URLs, such as `PC:HEAD`."""
        return f"{self.actor.body}:{self.actor.role.value}"

    def link(self, path: str = "") -> str:
        """Return the address of a page of the desk in this role."""
        return address(f"/desk/{self.url_part}{path}")

    def for_season(self, season: str | None) -> Hat:
        """Return the hat with `season` set if that is one of several it works in, else cleared."""
        is_one_of_several = season in self.seasons and len(self.seasons) > 1
        return self._replace(season=season if is_one_of_several else None)

    def in_season(self, path: str) -> str:
        """Return the URL of a page in the hat's season, else in its first, else of the desk."""
        season = self.season or next(iter(self.seasons), None)
        return self.link(f"/seasons/{season}{path}" if season else "")

    @property
    def acts_url(self) -> str:
        """Return the address of the list of the role's acts, without leaving the season."""
        return self.link() + (f"?{urlencode({'season': self.season})}" if self.season else "")

    @property
    def shortcuts(self) -> tuple[tuple[str, str], ...]:
        """Return the pages on which this role does most of its work: name and address."""
        role_shortcuts = SHORTCUTS.get(self.actor.role, ())
        return tuple(
            (says, self.shortcut_url(target))
            for says, target in role_shortcuts
            if self._has_shortcut(target)
        )

    def _has_shortcut(self, target: str) -> bool:
        """Return whether to show a shortcut: a command only if it is allowed and usual.

        A path is always shown, except `/loads/<command>`, which counts as that command.
        """
        act = target.removeprefix("/loads/")
        if act.startswith("/"):
            return True
        may = act in ACTIONS and self.may(act) and not self.is_former
        is_usual = offer_of(act).is_routine
        return may and any(is_called_for(s.rules, act) and is_usual(s.rules) for s in self.scopes)

    def shortcut_url(self, target: str) -> str:
        """Return the address of a page or of an act's form, without leaving the season."""
        if not target.startswith("/"):
            return self.form_url(target, season=self.season)
        if self.season and target in _OF_SEASON:
            return self.in_season(target)
        needs_season = self.season and target.startswith(("/loads/", "/unit-list"))
        return self.link(target) + (
            f"?{urlencode({'season': self.season})}" if needs_season else ""
        )

    def offer(self, ledger: Ledger, act: str, /, **fields: object) -> str | None:
        """Return the URL of a command's form; None if the role may not submit or enter it now."""
        # Until a clerk says on whose behalf they act, only check that the command is open now.
        will_name = (
            "on_behalf_of" not in fields and self.may_enter(act) and is_open(ledger, act, fields)
        )
        is_allowed = will_name or allows(ledger, self.actor, act, fields)
        return self.form_url(act, **fields) if is_allowed else None

    def form_url(self, act: str, **fields: object) -> str:
        """Return the address of an act's form in this role, with what is known of it filled in."""
        filled_fields = {name: value for name, value in fields.items() if value}
        query = urlencode(filled_fields, doseq=True)
        return self.link(f"/acts/{act}") + (f"?{query}" if query else "")
