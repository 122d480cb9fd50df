"""The service's process: its socket, its signals, and the order of startup and shutdown.

The main process binds the socket and checks the ledger. It may then start worker processes, which
share the socket and get their settings in a "handover". With THIDUA_LEDGERS, a `Switchboard` serves
the many ledgers of a "register" instead of one. "Incidents" are operational faults to be reported.
"""

import asyncio
import contextlib
import errno
import gc
import os
import signal
import socket
import sys
import threading
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from types import FrameType
from typing import Any, NamedTuple

import uvicorn
from anyio import to_thread
from starlette.types import ASGIApp

from api.connections import Acceptor, Connections, PatientProtocol, connection_capacity
from api.heavy_work import STOPPING, THREADS
from api.incidents import Incidents, reporting_to
from api.metrics import shared_counters
from api.opening import (
    EXIT_FAULT,
    MAIL_INCIDENT,
    CannotServe,
    ServedLedger,
    believed,
    mail_of,
    why_not_opened,
    why_unsent,
)
from api.sign_in.demo_issuer import demo_issuer
from api.sign_in.identity import Identity
from api.sign_in.keys import OLD_KEYS
from api.switchboard.application import Switchboard, limits_of
from api.workers import WorkerIncidents, Workers, read_handover
from ledger.exports.reporting.keeper import ReportKeeper
from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.server.replication import waits_limited
from ledger.kernel.bilingual import both
from ledger.kernel.chosen_language import in_chosen_language, mark_untranslated
from ledger.kernel.system_errors import os_error_reason
from ledger.ledger import Ledger
from ledger.log.running import LogThread
from ledger.mail.delivery import delivering
from ledger.operations.background_verification import BackgroundVerification
from ledger.operations.bootstrap import (
    Addresses,
    CannotRun,
    addresses,
)
from ledger.operations.bootstrap.reports import report_keeper
from ledger.operations.health import ServiceHealth
from ledger.operations.hosting.register import Register, open_register
from ledger.settings import Settings

__all__ = ["CannotServe", "believed", "run", "run_worker", "serve"]

_UNFINISHED = "Dịch vụ dừng khi còn việc chưa xong; việc chưa được trả lời cần gửi lại."
GRACE_SECONDS = 10
"""How long open requests may take to finish after a stop signal."""

FORCED_EXIT_SECONDS = 45
"""The time after a stop signal at which the process exits, whatever is still running."""

MAX_DEFAULT_WORKERS = 8
"""More processes than this must be asked for by THIDUA_WORKERS."""

COLLECTING = (200_000, 20, 50)
"""Garbage collector thresholds, set high because a command creates hardly any cycles."""

_SIGNALS = (signal.SIGINT, signal.SIGTERM)

NEW_KEYS = "khóa mới của nơi cấp danh tính"
"""The incident of an issuer whose keys cannot be updated; the older keys still work."""


class _Server(uvicorn.Server):
    """A uvicorn server that installs no signal handlers; this module tells it when to stop."""

    def __init__(self, config: uvicorn.Config, connections: Connections) -> None:
        """Take the settings and the connections."""
        super().__init__(config)
        self.server_state = self.connections = connections
        self._last_threaded_jobs: set[object] = set()

    @contextlib.contextmanager
    def capture_signals(self) -> Iterator[None]:
        """Install no signal handlers."""
        yield

    async def startup(self, sockets: list[socket.socket] | None = None) -> None:
        """Start, and report it once requests are served."""
        to_thread.current_default_thread_limiter().total_tokens = THREADS
        await super().startup(sockets=[])  # our own `Acceptor`s take the connections, not uvicorn
        make_protocol = partial(
            PatientProtocol,
            config=self.config,
            server_state=self.server_state,
            app_state=self.lifespan.state,
        )
        connections = self.connections.connections
        self._accepting = [
            Acceptor(listening, make_protocol, connections) for listening in sockets or ()
        ]
        if self.started:
            self.ready()

    async def shutdown(self, sockets: list[socket.socket] | None = None) -> None:
        """Take no more connections, and finish the open requests."""
        for accepting in self._accepting:
            accepting.close()
        await super().shutdown(sockets)
        if tasks := self.server_state.tasks:
            await asyncio.wait(tasks, timeout=1)

    def run(self, sockets: list[socket.socket] | None = None) -> None:
        """Serve until told to stop, and return even if a request never ends."""
        runner = asyncio.Runner(loop_factory=self.config.get_loop_factory())
        try:
            runner.run(self.serve(sockets))
        finally:
            if self.server_state.tasks:  # closing the runner would wait for their threads
                _complain(_UNFINISHED)
            else:
                runner.close()

    async def on_tick(self, counter: int) -> bool:
        """Once a second, enforce the connections' time limits and send a sign of life."""
        if counter % _TICKS_A_SECOND == 0:
            self.connections.enforce_time_limits(1.0)
            self._report_alive_unless_stuck()
        return await super().on_tick(counter)

    def _report_alive_unless_stuck(self) -> None:
        """Call `alive`, unless all threads are still busy with the same jobs as a second ago."""
        thread_limiter = to_thread.current_default_thread_limiter()
        jobs = set(thread_limiter.statistics().borrowers)
        has_free_thread = thread_limiter.available_tokens > 0
        if has_free_thread or jobs != self._last_threaded_jobs:
            self.alive()
        self._last_threaded_jobs = jobs

    # Callbacks, which the module's `run` replaces.
    ready: Callable[[], None] = staticmethod(lambda: None)
    alive: Callable[[], None] = staticmethod(lambda: None)


_TICKS_A_SECOND = 10


def bind_listener(host: str, port: int) -> socket.socket:
    """Return a bound socket. Raises CannotServe if the port is in use or not permitted."""
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    # asyncio switches Nagle's algorithm off only where the protocol is named; with it on, the body
    # of every answer waits some forty milliseconds for the client to acknowledge the head.
    listener = socket.socket(family, socket.SOCK_STREAM, socket.IPPROTO_TCP)
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    try:
        listener.bind((host, port))
    except OSError as error:
        listener.close()
        english = (
            f"Cannot listen on {host}, port {port}: {error.strerror}. Set another HOST or PORT."
        )
        says = {
            errno.EADDRINUSE: f"cổng {port} ở {host} đang có chương trình khác dùng",
            errno.EACCES: f"không được phép dùng cổng {port} ở {host}",
        }.get(error.errno or 0, f"không nghe được ở {host}, cổng {port}: {os_error_reason(error)}")
        raise CannotServe(both(f"{says}; hãy đặt HOST hoặc PORT khác", english)) from error
    return listener


def address_of(listener: socket.socket) -> str:
    """Return the address at which a browser finds a bound socket."""
    host, port = listener.getsockname()[:2]
    return f"http://[{host}]:{port}" if ":" in host else f"http://{host}:{port}"


def run(
    app: ASGIApp,
    listener: socket.socket,
    ready: Callable[[], None] = lambda: None,
    report_crowding: Callable[[str], None] = lambda _: None,
    is_stopped: Callable[[], bool] = lambda: False,
    *,
    alive: Callable[[], None] = lambda: None,
    stopping: Callable[[], None] = lambda: None,
) -> None:
    """Serve on a bound socket until SIGINT or SIGTERM; open requests are finished first.

    Calls `ready` once, and `report_crowding` whenever there are too many connections. Serves
    nothing if `is_stopped` says that the signal came before. Calls `alive` every second while
    requests can be served, and `stopping` at the first signal.
    """
    config = uvicorn.Config(
        app,
        http=PatientProtocol,
        ws="none",
        log_config=None,
        log_level="warning",
        access_log=False,
        server_header=False,
        proxy_headers=False,
        timeout_graceful_shutdown=GRACE_SECONDS,
    )
    server = _Server(config, Connections(connection_capacity(), report_crowding))
    gc.collect()
    gc.freeze()  # what is there now stays; looking through it again and again stops every request
    gc.set_threshold(*COLLECTING)

    server.ready, server.alive = ready, alive

    def stop(_number: int, _frame: FrameType | None) -> None:
        is_first_signal = not server.should_exit
        server.should_exit = True
        if is_first_signal:
            STOPPING.set()
            stopping()

    old_handlers = {number: signal.signal(number, stop) for number in _SIGNALS}
    try:
        if not is_stopped():
            with waits_limited():
                server.run(sockets=[listener])
    finally:
        for number, handler in old_handlers.items():
            signal.signal(number, handler)
        STOPPING.clear()
        listener.close()


@contextlib.contextmanager
def _ending_in_time() -> Iterator[Callable[[], None]]:
    """Yield a function to call at a stop signal; it forces an exit after `FORCED_EXIT_SECONDS`.

    Python cannot interrupt a thread, and waits for all of them before it exits. Nothing is lost
    by exiting without them: a command is answered only after it is stored.
    """

    def force_exit(status: int) -> None:
        with contextlib.suppress(OSError):
            _complain(_UNFINISHED)
            sys.stderr.flush()
        os._exit(status)

    earlier_threads = set(threading.enumerate())
    timer = threading.Timer(FORCED_EXIT_SECONDS, force_exit, [EXIT_FAULT])
    timer.daemon = True
    try:
        yield timer.start
        new_threads = [
            thread
            for thread in threading.enumerate()
            if not thread.daemon and thread not in earlier_threads
        ]
        if timer.is_alive():  # a stop signal came; do not let a stuck thread delay the exit
            for thread in new_threads:
                thread.join(2.0)  # an idle one is just ending
                if thread.is_alive():
                    force_exit(0)
    finally:
        timer.cancel()


def serve(
    settings: Settings,
    fill: Callable[[Addresses, Ledger], None] = lambda _where, _ledger: None,
    greet: Callable[[Ledger], str] = lambda _: "",
    demo_only: Callable[[Ledger], bool] = lambda _: False,
    worker: Sequence[str] = (),
) -> int:
    """Serve the configured ledger until a signal stops it; return the exit status.

    Serving starts after `fill` was called and the latest events were verified. It does not
    start without the application's key, with a database login that can rewrite the journal, or
    if the ledger lacks events that were signed or witnessed. If a shipped regulation differs
    from the text that a season adopted, that is only reported. A signal during startup also
    stops it cleanly. The transparency log runs alongside.

    `greet` returns the text printed after the first line. `demo_only` returns whether a ledger
    holds only the demo season. `worker` is the command line of a worker process, which calls
    `run_worker`; without it there is one process only, whatever the settings say.

    With THIDUA_LEDGERS, all ledgers of that register are served, each checked when opened.
    """
    stop_requested = threading.Event()

    def stop(_number: int, _frame: FrameType | None) -> None:
        # Set a flag too: Python ignores the exception if the signal interrupts a finalizer.
        stop_requested.set()
        raise _Stopped

    old_handlers = {number: signal.signal(number, stop) for number in _SIGNALS}
    try:
        if settings.ledgers is None:
            _serve(settings, fill, greet, demo_only, worker, stop_requested.is_set)
        else:
            _serve_many(settings, worker, stop_requested.is_set)
    except _Stopped:
        return 0
    except Exception as error:  # noqa: BLE001 — reported without personal data
        status, says = why_not_opened(error, settings)
        _complain(says)
        return status
    finally:
        for number, handler in old_handlers.items():
            signal.signal(number, handler)
    return 0


def _serve(
    settings: Settings,
    fill: Callable[[Addresses, Ledger], None],
    greet: Callable[[Ledger], str],
    demo_only: Callable[[Ledger], bool],
    worker: Sequence[str],
    is_stopped: Callable[[], bool],
) -> None:
    """Check and serve a single ledger, with its background jobs and worker processes."""
    extra_workers = _extra_worker_count(settings, worker)
    identity = _trusted_identity(settings, demo_only)
    mail = mail_of(settings)
    with (
        _ending_in_time() as count_down,
        contextlib.closing(bind_listener(settings.host, settings.port)) as listener,
        addresses(settings) as database,
        contextlib.closing(ServedLedger(settings, database.service, identity)) as served_ledger,
    ):
        log = served_ledger.check(database, fill)
        ledger, health = served_ledger.ledger, served_ledger.health
        address = _with_bound_port(settings, listener).address
        greeting = ""
        with contextlib.suppress(Damaged):
            greeting = in_chosen_language(greet(ledger)).replace(settings.address, address)
        mail = mail._replace(base_url=address) if mail else None
        listener.listen()
        reports = _reports(settings, database, ledger, health)
        incidents = Incidents(
            lambda: {
                **{part.value: cause for part, cause in health.faults().items()},
                **_stale_key_incident(identity),
            },
            clean=settings.without_secrets,
        )
        handover = {
            "settings": _dump_settings(settings),
            "service": database.service,
            "log": log is not None,
        }

        def report_unsent(error: Exception) -> None:
            incidents.report(MAIL_INCIDENT, partial(why_unsent, error))

        with (
            LogThread(log, say=_complain) if log else contextlib.nullcontext(),
            incidents,
            reporting_to(incidents),
            shared_counters() if extra_workers else contextlib.nullcontext(),
            delivering(ledger, mail, report_unsent) if mail else contextlib.nullcontext(),
            reports or contextlib.nullcontext(),
            BackgroundVerification(lambda: [(settings, database.owner)]),
            Workers(extra_workers, worker, handover, listener, incidents) as workers,
        ):
            main_process = _MainProcess(settings, listener, incidents, workers, count_down)
            main_process.run(served_ledger.application(incidents), greeting, is_stopped)


def _serve_many(settings: Settings, worker: Sequence[str], is_stopped: Callable[[], bool]) -> None:
    """Serve all ledgers of the register."""
    extra_workers = _extra_worker_count(settings, worker)
    with (
        _ending_in_time() as count_down,
        contextlib.closing(bind_listener(settings.host, settings.port)) as listener,
        open_register(_with_bound_port(settings, listener)) as register,
        contextlib.ExitStack() as running,
    ):
        mail_of(settings)  # only to fail now if the mail settings, which all share, are wrong
        listener.listen()
        if extra_workers:
            running.enter_context(shared_counters())
        app = Switchboard(register, limits=limits_of(extra_workers + 1, first=True))
        handover = {
            "settings": _dump_settings(register.service),
            "server": register.server,
            "processes": extra_workers + 1,
        }
        with (
            app,
            reporting_to(app.incidents),
            BackgroundVerification(app.ledgers.checked_ledgers),
            Workers(extra_workers, worker, handover, listener, app.incidents) as workers,
        ):
            greeting = f"{len(register.names())} sổ trong {register.directory}"
            _MainProcess(settings, listener, app.incidents, workers, count_down).run(
                app, greeting, is_stopped
            )


def _trusted_identity(settings: Settings, demo_only: Callable[[Ledger], bool]) -> Identity:
    """Return the trusted identity providers and sessions, with `demo_only` as the demo test."""
    identity = believed(settings)
    identity.choosing = identity.choosing._replace(demo_only=demo_only)
    return identity


def _with_bound_port(settings: Settings, listener: socket.socket) -> Settings:
    """Return the settings with the port in use; if PORT is 0, the system has picked one."""
    return settings.model_copy(update={"port": listener.getsockname()[1]})


class _MainProcess(NamedTuple):
    """The service's main process, which reports for all workers and stops them."""

    settings: Settings
    listener: socket.socket
    incidents: Incidents
    workers: Workers
    count_down: Callable[[], None]
    """Starts the timer of the forced exit."""

    def run(self, app: ASGIApp, greeting: str, is_stopped: Callable[[], bool]) -> None:
        """Answer requests until a signal comes."""
        settings, url = self.settings, address_of(self.listener)
        ready_word = in_chosen_language(both("Sẵn sàng", "Ready"))

        def ready() -> None:
            _say(f"{ready_word}: {url}\n{greeting}")
            _notify(settings, f"READY=1\nSTATUS=Sẵn sàng: {url}")

        def stopping() -> None:
            self.count_down()
            self.workers.stop()

        def report_crowding(words: str) -> None:
            self.incidents.report("quá nhiều kết nối", lambda: words)

        alive = partial(_notify, settings, "WATCHDOG=1") if settings.watchdog else lambda: None
        run(app, self.listener, ready, report_crowding, is_stopped, alive=alive, stopping=stopping)


def run_worker(demo_only: Callable[[Ledger], bool] = lambda _: False) -> None:
    """Answer requests as a worker process, until a signal comes or the main process ends."""
    handover = read_handover()
    settings = Settings(**handover["settings"])
    app: ASGIApp
    with _ending_in_time() as count_down, contextlib.ExitStack() as stack:
        if settings.ledgers is None:
            identity = _trusted_identity(settings, demo_only)
            served_ledger = ServedLedger(settings, handover["service"], identity)
            stack.callback(served_ledger.close)
            served_ledger.prepare_to_serve(has_log=handover["log"])
            incidents = stack.enter_context(WorkerIncidents(served_ledger.failing_parts))
            app = served_ledger.application(incidents)
        else:
            register = Register(settings, handover["server"])
            incidents = WorkerIncidents(frozenset)  # called for the failing parts: always none
            limits = limits_of(handover["processes"], first=False)
            app = stack.enter_context(Switchboard(register, incidents=incidents, limits=limits))
        listener = socket.socket(fileno=handover["socket"])
        with reporting_to(incidents):
            run(app, listener, alive=incidents.send_heartbeat, stopping=count_down)


def _extra_worker_count(settings: Settings, worker: Sequence[str]) -> int:
    """Return how many processes to start besides this one; 0 without a `worker` command line."""
    return (settings.workers or cores()) - 1 if worker else 0


def _dump_settings(settings: Settings) -> dict[str, Any]:
    return settings.model_dump(mode="json", exclude_unset=True)


def cores() -> int:
    """Return how many processor cores this process may use, at most `MAX_DEFAULT_WORKERS`."""
    return min(len(os.sched_getaffinity(0)), MAX_DEFAULT_WORKERS)


def _stale_key_incident(people: Identity) -> dict[str, str]:
    """Return an incident if an identity provider's keys cannot be refreshed; old ones work."""
    cause = next((cause for issuer in people.issuers if (cause := issuer.lagging())), None)
    return {NEW_KEYS: f"{OLD_KEYS}: {cause}"} if cause else {}


def _reports(
    settings: Settings, addresses: Addresses, ledger: Ledger, health: ServiceHealth
) -> ReportKeeper | None:
    """Return the updater of the `reports` schema, or None; `health` is told of its failures."""
    keeper, says = None, None
    try:
        keeper = report_keeper(settings, addresses, ledger) if settings.reports else None
    except CannotRun as reason:
        says = f"{reason}; sửa xong thì khởi động lại dịch vụ"
    health.watch_reports(keeper.trouble if keeper else lambda: says)
    return keeper


def _notify(settings: Settings, state: str) -> None:
    """Send the service's state to systemd, by the protocol of sd_notify(3)."""
    if settings.notify_socket is None:
        return
    address = settings.notify_socket
    if address.startswith("@"):  # systemd's notation for Linux's abstract socket namespace
        address = f"\0{address[1:]}"
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as out, contextlib.suppress(OSError):
        out.sendto(state.encode(), socket.MSG_DONTWAIT, address)


def _complain(line: str) -> None:
    sys.stderr.write(f"{in_chosen_language(mark_untranslated(line))}\n")


class _Stopped(BaseException):
    """The process received a stop signal during startup."""


def _say(line: str) -> None:
    sys.stdout.write(f"{line.rstrip()}\n")
    sys.stdout.flush()


DEMO_ONLY = both(
    "thẻ của lệnh này chỉ dành cho bản trình diễn; ở sổ của cơ quan, chương trình dùng khóa ghi "
    "sổ: cấp ở trang «Khóa ghi sổ», hoặc «thidua acting-pass issue TÊN --as NGƯỜI:CƠ_QUAN:VAI_TRÒ»",
    "The tokens of this command are only for trials. On an office's ledger, a program uses an "
    "acting pass: «thidua acting-pass issue NAME --as PERSON:BODY:ROLE».",
)


def demo_token(settings: Settings, person: str) -> str:
    """Return a demo access token for a person. Raises CannotServe if it would not be trusted."""
    if believed(settings).demo is None:
        raise CannotServe(
            f"{DEMO_ONLY}. Nếu có nơi cấp danh tính (THIDUA_ISSUER), thẻ của nơi đó cũng dùng được"
        )
    return demo_issuer(settings.data, settings.audience).issue(person)
