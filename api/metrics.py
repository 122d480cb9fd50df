"""Metrics (số đo) for Prometheus, served at /metrics.

Requests are labelled by the template of their route, not by the requested path, so that the number
of series stays small. Each application has its own registry with the library's own counters, which
several processes share in the library's multiprocess mode. The position and the state of the
log are read from the database and the log's files, so they are the same in all processes.
"""

import math
import os
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import contextmanager, suppress
from datetime import UTC, datetime
from functools import cached_property
from pathlib import Path
from shutil import disk_usage
from tempfile import TemporaryDirectory

from prometheus_client import (
    CollectorRegistry,
    Counter,
    Histogram,
    ProcessCollector,
    disable_created_metrics,
    values,
)
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, Metric
from prometheus_client.exposition import choose_encoder
from prometheus_client.multiprocess import MultiProcessCollector
from prometheus_client.registry import Collector

from ledger.kernel.time_limit import call_with_timeout
from ledger.ledger import DATABASE_AWAY, Ledger
from ledger.operations.backup.last_backup import last_backup
from ledger.operations.health import ServicePart
from ledger.operations.probes import CONNECT_SECONDS, ROOM_BYTES
from ledger.proofs.merkle.strict_parsing import MerkleError

disable_created_metrics()  # type: ignore[no-untyped-call] # series that say only when one began
METHODS = frozenset({"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"})
NO_ROUTE = "none"
"""The route of a request that matched none, or was refused before it was looked for."""
LATENCY_BUCKETS = (0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 30.0)


_SHARED = "PROMETHEUS_MULTIPROC_DIR"
_MEMORY = "/dev/shm"  # noqa: S108 — it gets a private directory with a random name


@contextmanager
def shared_counters() -> Iterator[None]:
    """Let this process and those that it starts count together, in files that are kept in memory.

    The library maps these files, and writing a mapped page to a full disk kills the process.
    """
    alone = values.ValueClass
    parent = _MEMORY if os.access(_MEMORY, os.W_OK) else None
    with TemporaryDirectory(prefix=f"counters-{os.getpid()}-", dir=parent) as directory:
        os.environ[_SHARED] = directory
        values.ValueClass = values.MultiProcessValue()  # type: ignore[no-untyped-call]
        try:
            yield
        finally:
            values.ValueClass = alone
            del os.environ[_SHARED]


def _has_room_for_series() -> bool:
    """Return whether the shared files can grow. Memory for files is limited too."""
    return _SHARED not in os.environ or disk_usage(os.environ[_SHARED]).free >= ROOM_BYTES


def _service_pid() -> int:
    """Return the id of the process to report on: the main one if counters are shared."""
    directory = os.environ.get(_SHARED)
    return int(Path(directory).name.split("-")[1]) if directory else os.getpid()


class Metrics:
    """The counters of one application."""

    def __init__(
        self,
        ledger: Callable[[], Ledger | None],
        unwell: Callable[[], Collection[str]] = tuple,
        *,
        collector: Collector | None = None,
        counts: bool = True,
    ) -> None:
        """Start all counters at zero.

        `ledger` returns the ledger that is served, `unwell` the names of its parts that are not
        well; `collector` takes their place for many ledgers. Without `counts` there are only the
        ledger's own metrics: those of the process would tell of other ledgers.
        """
        self.registry = CollectorRegistry(auto_describe=False)
        self._multiprocess_registry: CollectorRegistry | None = None
        collector = collector or _LedgerCollector(ledger, unwell)
        if not counts:
            self.registry.register(collector)
            return
        self._requests = Counter(
            "thidua_http_requests",
            "Requests answered.",
            ("method", "route", "status"),
            registry=self.registry,
        )
        self._seconds = Histogram(
            "thidua_http_request_seconds",
            "Time from a request's head to the end of its answer.",
            ("route",),
            buckets=LATENCY_BUCKETS,
            registry=self.registry,
        )
        self._series: dict[tuple[str, str, int], tuple[Counter, Histogram]] = {}
        self._multiprocess_registry = (
            CollectorRegistry(auto_describe=False) if _SHARED in os.environ else None
        )
        if self._multiprocess_registry:
            MultiProcessCollector(self._multiprocess_registry)  # type: ignore[no-untyped-call]
        for registry in (self.registry, self._multiprocess_registry):
            if registry:
                registry.register(collector)
                ProcessCollector(pid=_service_pid, registry=registry)

    @cached_property
    def _by_ledger(self) -> Counter:
        says = "Requests that came for each ledger."
        return Counter("thidua_ledger_requests", says, ("ledger",), registry=self.registry)

    def count_for_ledger(self, ledger: str) -> None:
        """Count a request for one of many ledgers."""
        if _has_room_for_series():
            self._by_ledger.labels(ledger).inc()

    def count_request(self, method: str, route: str, status: int, seconds: float) -> None:
        """Count a request."""
        method = method if method in METHODS else "other"
        if (key := (method, route, status)) not in self._series:
            if not _has_room_for_series():
                return
            counter = self._requests.labels(method, route, str(status))
            self._series[key] = counter, self._seconds.labels(route)
        counter, histogram = self._series[key]
        counter.inc()
        histogram.observe(seconds)

    def render(self, accept: str) -> tuple[bytes, str]:
        """Return all metrics and their media type, in the format that the reader asks for."""
        encode, media_type = choose_encoder(accept)
        return encode(self._multiprocess_registry or self.registry), media_type


class _LedgerCollector(Collector):
    """Metrics that are read from the ledger at each request; they are valid for all processes."""

    def __init__(
        self, ledger: Callable[[], Ledger | None], unwell: Callable[[], Collection[str]]
    ) -> None:
        self._ledger, self._unwell = ledger, unwell

    def collect(self) -> Iterator[Metric]:
        """Return all available metrics; without the database, those that do not need it."""
        unwell = self._unwell()
        ledger = self._ledger()
        yield parts_up(unwell)
        if ledger is None:
            return
        yield from _gauges(_POOL, ledger.connections())
        if ServicePart.DATABASE.value in unwell:
            return
        with suppress(TimeoutError):
            yield from call_with_timeout(CONNECT_SECONDS, self, lambda: [*self._of_events(ledger)])

    def _of_events(self, ledger: Ledger) -> Iterator[Metric]:
        with suppress(*DATABASE_AWAY, MerkleError):
            head = ledger.journal.head()[0]
            yield CounterMetricFamily("thidua_events_recorded", "Events in the ledger.", head)
            backup = last_backup(ledger)
            yield GaugeMetricFamily(
                "thidua_backup_age_seconds",
                "Age of the last good backup; +Inf if there is none.",
                backup.age.total_seconds() if backup else math.inf,
            )
            if ledger.log is not None:
                log_size = ledger.log.size()
                yield from _gauges(
                    _LOG,
                    {
                        "integrated": ledger.log.integrated_size(),
                        "published": log_size,
                        "lag_events": head - log_size,
                        "lag_seconds": _log_lag_seconds(ledger, log_size) if log_size < head else 0,
                    },
                )


def parts_up(unwell: Collection[str]) -> Metric:
    """Return the gauge `thidua_part_up`: 0 for each part named in `unwell`, 1 for the others."""
    parts = GaugeMetricFamily("thidua_part_up", "Whether a part is well.", labels=["part"])
    for part in ServicePart:
        parts.add_metric([part.code], part.value not in unwell)
    return parts


def _log_lag_seconds(ledger: Ledger, log_size: int) -> float:
    """Return for how long the oldest event that is not published yet has been waiting."""
    recorded_at = ledger.cut(log_size + 1)[1].recorded_at
    return max(0.0, (datetime.now(UTC) - recorded_at).total_seconds())


_POOL = {
    "most": ("thidua_database_connections_max", "Database connections there may be."),
    "open": ("thidua_database_connections", "Database connections there are."),
    "idle": ("thidua_database_connections_idle", "Those that no request uses."),
}
_LOG = {
    "integrated": ("thidua_log_integrated", "Events in the tree of the transparency log."),
    "published": ("thidua_log_published", "Events under its newest published checkpoint."),
    "lag_events": ("thidua_log_lag_events", "Events that are recorded and not published yet."),
    "lag_seconds": ("thidua_log_lag_seconds", "How long the oldest of them has been waiting."),
}


def _gauges(
    definitions: Mapping[str, tuple[str, str]], values: Mapping[str, float]
) -> Iterator[GaugeMetricFamily]:
    for key, (name, says) in definitions.items():
        yield GaugeMetricFamily(name, says, values[key])
