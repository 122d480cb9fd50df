"""The account is made of checked events only, and has words for every kind of them."""

import json
import re

from ledger.audit.evidence.account import report_of
from ledger.audit.evidence.events import BundleEvent
from ledger.audit.evidence.findings import BundleFindings
from ledger.audit.evidence.glossary import glossary
from ledger.audit.evidence.phrases import Phrases
from ledger.kernel.events import TOPICS
from tests.golden.samples import golden


def sample(topic):
    stored = golden(topic)
    return BundleEvent(4711, None, json.loads(stored.state), json.loads(stored.erasable or "{}"))


def test_every_field_of_every_event_is_said_by_its_label():
    for event in map(sample, TOPICS):
        said = "; ".join(
            Phrases(event, {}, glossary()).fields(event.facts | event.private, event.topic)
        )
        assert not re.search(r"(^|; |\[)[a-z_]+: ", said), said


def test_signed_events_of_a_strange_shape_leave_the_verdict_as_it_is():
    findings = BundleFindings(checked=[(4711, [sample("unit.registered.v1")])])
    report = report_of(findings, glossary(), as_json=False)
    assert "Không tường thuật được" in report
    assert report.endswith(findings.text())


def test_without_words_the_report_is_the_findings_alone():
    findings = BundleFindings()
    assert report_of(findings, None, as_json=False) == findings.text()
    assert report_of(findings, None, as_json=True) == findings.as_json()
