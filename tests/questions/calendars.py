"""The calendars of all clusters of a season, from the dossiers that are read together."""

from ledger.questions.working_year import calendar


def calendars(ledger, season, *, valid_on=None):
    cut, at = ledger.cut(None, valid_on)
    dossiers = calendar.dossiers_of_season(ledger, season, cut, ledger.day_asked(None, valid_on))
    return [calendar._calendar(at, dossier, valid_on) for dossier in dossiers]
