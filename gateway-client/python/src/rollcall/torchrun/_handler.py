"""Adapts :class:`Rendezvous` to torch's interface, and connects the agents of a round to the store of rank 0."""

import atexit
import contextlib
import functools
import logging
import os
import signal
import sys
import threading
import time
from concurrent import futures
from datetime import timedelta
from pathlib import Path
from typing import Callable, Iterator, Optional, TypeVar

from torch.distributed import DistError, PrefixStore, TCPStore
from torch.distributed.elastic.multiprocessing import SignalException
from torch.distributed.elastic.rendezvous import (
    RendezvousClosedError,
    RendezvousConnectionError,
    RendezvousHandler,
    RendezvousInfo,
    RendezvousParameters,
    RendezvousStoreInfo,
    RendezvousTimeoutError,
)

from rollcall._client import GatewayClient
from rollcall._internal.base.errors import CredentialsError, GatewayError
from rollcall._internal.enrollment import environment

from ._rendezvous import ClosedError, Job, Rendezvous, await_local_address
from ._rounds import Round

_log = logging.getLogger("rollcall")
_SETTINGS = ("credentials", "server_name", "join_timeout", "last_call_timeout")
_STORE_TIMEOUT = timedelta(seconds=60)
_MAX_STORE_ATTEMPTS = 3
_POLL_INTERVAL = 0.1

T = TypeVar("T")


class RollcallHandler(RendezvousHandler):
    """The rendezvous handler of one agent. Every agent serves a TCPStore, so that any agent can become rank 0."""

    def __init__(self, parameters: RendezvousParameters) -> None:
        self._job = _job_of(parameters)
        _handle_signals()
        with _torch_errors(), contextlib.ExitStack() as on_failure:
            self._client = on_failure.enter_context(_client_of(parameters, self._job.join_timeout))
            self._host = parameters.local_addr or await_local_address(self._client, self._job.join_timeout)
            self._server = TCPStore(self._host, 0, is_master=True, wait_for_workers=False, timeout=_STORE_TIMEOUT)
            self._rendezvous = Rendezvous(self._client, (self._host, self._server.port), self._job)
            on_failure.pop_all()
        # Deregister the agent when the process exits. After a signal, torchrun stops the workers but does not call
        # shutdown, so the other agents would otherwise have to wait for this agent's lease to expire.
        atexit.register(self._close_at_exit)

    def get_backend(self) -> str:
        return "rollcall"

    def get_run_id(self) -> str:
        return self._job.id

    def next_rendezvous(self) -> RendezvousInfo:
        failures = 0
        while True:
            with _torch_errors():
                current = self._rendezvous.next_round()
            address, store = f"{current.host}:{current.port}", None
            try:
                store = self._call_store(
                    functools.partial(TCPStore, timeout=_STORE_TIMEOUT), current.host, current.port
                )
                return self._meet_members(current, PrefixStore(current.key, store))
            except _MemberLostError as e:
                _log.warning("Round %s is abandoned, because %s", current.number, e)
            except DistError as e:
                # This agent gives up after several failed rounds, but counts only those in which it could not connect
                # itself. If it also counted the failures of other members, one misconfigured agent would make all
                # agents give up.
                if store is None:
                    failures += 1
                    problem = f"this agent cannot reach rank 0 at {address}"
                else:
                    problem = f"nodes {list(current.members)} did not all reach rank 0 at {address}"
                if failures == _MAX_STORE_ATTEMPTS:
                    raise RendezvousConnectionError(f"{problem}; check --local-addr and the firewall") from e
                _log.warning("Round %s is abandoned, because %s: %s", current.number, problem, e)

    def _meet_members(self, current: Round, store: PrefixStore) -> RendezvousInfo:
        rank, size = current.members.index(self._rendezvous.node_id), len(current.members)
        # Check that all members can reach rank 0's store. A failure here only abandons the round, but after this method
        # has returned, a failure of the store makes torchrun exit.
        self._call_store(store.set, f"arrived/{rank}", "")
        # Poll, because store.wait cannot be canceled. The interval grows with the job, since each check sends all keys.
        keys = [f"arrived/{other}" for other in range(size)]
        deadline = time.monotonic() + _STORE_TIMEOUT.total_seconds()
        while not self._call_store(store.check, keys):
            self._require_members()
            if time.monotonic() >= deadline:
                raise DistError(f"{_STORE_TIMEOUT.total_seconds():g} s have passed")
            time.sleep(0.01 + size / 1000)
        address = self._call_store(RendezvousStoreInfo.build, rank, store, self._host)
        return RendezvousInfo(store, rank, size, address)

    def _call_store(self, call: Callable[..., T], *arguments: object) -> T:
        """Runs a TCPStore call on a daemon thread, so that this agent can stop waiting for the call.

        TCPStore ignores its own timeout if the store's server stops responding. An agent that hung in such a call would
        keep its lease, and so would prevent every later round.
        """
        result: "futures.Future[T]" = futures.Future()

        def run() -> None:
            try:
                result.set_result(call(*arguments))
            except Exception as e:
                result.set_exception(e)

        threading.Thread(target=run, name="rollcall-store", daemon=True).start()
        timeout = 2 * _STORE_TIMEOUT.total_seconds()
        deadline = time.monotonic() + timeout
        while not futures.wait([result], _POLL_INTERVAL).done:
            self._require_members()
            if time.monotonic() >= deadline:
                raise DistError(f"the store did not respond within {timeout:g} s")
        return result.result()

    def _require_members(self) -> None:
        if lost := self._rendezvous.lost_members():
            raise _MemberLostError(f"nodes {lost} have left")

    def num_nodes_waiting(self) -> int:
        with _torch_errors():
            return self._rendezvous.restart_reasons()

    def is_closed(self) -> bool:
        return self._rendezvous.is_closed

    def set_closed(self) -> None:
        self._close(is_job_finished=True)

    def shutdown(self) -> bool:
        # torchrun calls this method from a finally block, so a current exception means that the workers did not
        # succeed. Mark the job as finished only if there is no exception. The other agents can then continue the job
        # after this agent has failed.
        error = sys.exc_info()[1]
        self._close(is_job_finished=error is None, error=error)
        return True

    def _close_at_exit(self) -> None:
        # torchrun also skips shutdown if it fails to set up the agent. Python keeps that exception in last_value.
        self._close(is_job_finished=False, error=getattr(sys, "last_value", None))

    def _close(self, is_job_finished: bool, error: Optional[BaseException] = None) -> None:
        atexit.unregister(self._close_at_exit)
        # A spare agent exits with RendezvousClosedError when the job has finished without it.
        is_orderly = isinstance(error, (RendezvousClosedError, SignalException))
        self._rendezvous.close(is_job_finished, None if is_orderly else error)
        self._client.close()


class _MemberLostError(Exception):
    """A member has left before the round's workers could start."""


class _Terminated(BaseException):
    """A signal has stopped the agent. Like KeyboardInterrupt, this is no Exception, so it counts as an orderly stop."""


def _handle_signals() -> None:
    """Makes the signals that torchrun handles raise an exception, unless they are handled or ignored already.

    torchrun 2.13 installs its own handlers, which replace these, only when it first starts workers. A signal's default
    action before then would skip the exit handlers, which deregister the agent and delete its temporary credentials.
    """

    def terminate(number: int, _frame: object) -> None:
        raise _Terminated(signal.Signals(number).name)

    if threading.current_thread() is not threading.main_thread():
        return  # Python lets only the main thread install a handler.
    # torchrun sets this variable from --signals-to-handle, and warns of invalid names itself.
    names = {name.strip() for name in os.environ.get("TORCHELASTIC_SIGNALS_TO_HANDLE", "SIGTERM").split(",")}
    for number in signal.Signals:
        if number.name in names - {"SIGKILL", "SIGSTOP"} and signal.getsignal(number) == signal.SIG_DFL:
            signal.signal(number, terminate)


def _job_of(parameters: RendezvousParameters) -> Job:
    # Accept "timeout" although it is not one of this backend's settings. torchrun always adds it to the configuration,
    # with the value 900 unless the user has set it.
    unknown = sorted(set(parameters.config) - {*_SETTINGS, "timeout"})
    if unknown:
        raise ValueError(f"--rdzv-conf: unknown setting {unknown[0]} (expected: any of {', '.join(_SETTINGS)})")
    join_timeout = parameters.get_as_int("join_timeout", parameters.get_as_int("timeout", 900))
    last_call_timeout = parameters.get_as_int("last_call_timeout", 30)
    if not 0 <= last_call_timeout < join_timeout:
        raise ValueError(
            f"--rdzv-conf: last_call_timeout is {last_call_timeout} (expected: 0 or more seconds, and less than"
            f" join_timeout, which is {join_timeout})"
        )
    return Job(parameters.run_id, parameters.min_nodes, parameters.max_nodes, last_call_timeout, join_timeout)


def _client_of(parameters: RendezvousParameters, timeout: float) -> GatewayClient:
    directory = parameters.get("credentials")
    credentials = environment.credentials(timeout, directory=Path(directory) if directory else None)
    targets = [target.strip() for target in parameters.endpoint.split(",")] if parameters.endpoint else None
    return GatewayClient(targets, credentials, server_name=parameters.get("server_name"))


@contextlib.contextmanager
def _torch_errors() -> Iterator[None]:
    try:
        yield
    except ClosedError as e:
        raise RendezvousClosedError(str(e)) from None
    except TimeoutError as e:
        raise RendezvousTimeoutError(str(e)) from None
    except (GatewayError, CredentialsError) as e:
        raise RendezvousConnectionError(str(e)) from None
