"""The client for asyncio programs. Each class and method behaves like its namesake in :mod:`rollcall`.

::

    from rollcall.aio import GatewayClient

    async with GatewayClient("gateway.example:8090", "/etc/node/rollcall") as client:
        member = client.join("10.0.0.7", 5000)
        async with member.start() as start:
            ...  # Create the cluster if start.is_bootstrap, or else join start.members.
        await member.wait_for_end()

Heartbeats and watches run on their own threads, so the node keeps its lease even if the event loop is blocked. A
listener runs on such a thread too, and must use ``loop.call_soon_threadsafe`` to reach the event loop. Calls to the
gateway use the loop's default executor. The ``wait_for_...`` methods and ``async for`` loops use no thread, and a
timeout raises the built-in TimeoutError.

If a task is canceled, the effect depends on what it is awaiting:

- A ``wait_for_...`` method or an ``async for`` loop stops immediately. The next call can still receive the view or the
  ClusterStart that the task was waiting for.
- ``report_ready`` stops waiting immediately, but the report is still sent.
- A call to the gateway stops immediately, but its request may still take effect, as after a timeout.
- ``register`` waits for the registration attempt in flight, and removes the node if that attempt has succeeded.
- ``start`` and any other ``async with`` block close their object, and report no failure to the gateway.
- ``close`` and ``fail`` finish their work before they raise CancelledError.
"""

import asyncio
import contextlib
import threading
from collections.abc import AsyncIterator, Awaitable, Mapping, Sequence
from datetime import datetime
from pathlib import Path
from typing import Any, Callable, Optional, TypeVar, Union, cast

from . import _client, _member, _session
from ._epoch_file import EpochFile
from ._internal.base.description import NodeDescription
from ._internal.base.errors import EpochEndedError
from ._internal.base.model import ClusterStart, Health, Leadership, NodeList, Registration, Revision, Stats
from ._internal.concurrent.backoff import Failure
from ._internal.concurrent.waiting import Wait, Wakeups
from ._internal.credentials.credentials import NodeCredentials
from ._internal.session.session_events import SessionListener, SessionState
from ._internal.watch import watch as _watch
from ._internal.watch.view import ClusterView
from ._internal.watch.watch import Listener
from ._peer_tls import PeerTls

__all__ = ["ClusterMember", "ClusterWatch", "GatewayClient", "NodeSession"]

T = TypeVar("T")
_MAX_TIMER_DELAY = 86_400.0


class _Closing:
    """Makes ``async with`` call ``close``."""

    close: Callable[..., Awaitable[None]]

    async def __aenter__(self: T) -> T:
        return self

    async def __aexit__(self, _type: object, error: Optional[BaseException], _traceback: object) -> None:
        await self.close()


class _Views(AsyncIterator[ClusterView]):
    """An asynchronous iterator over the views of a watch.

    This is a class because an asynchronous generator could not be used again after the task that awaits it is canceled.
    """

    def __init__(self, watch: _watch.ClusterWatch) -> None:
        self._watch = watch
        self._previous: Optional[ClusterView] = None

    async def __anext__(self) -> ClusterView:
        self._previous = await _run(self._watch._wakeups, self._watch._view_after(self._previous))
        if self._previous is None:
            raise StopAsyncIteration
        return self._previous


class ClusterWatch(_Closing):
    """The asyncio version of :class:`rollcall.ClusterWatch`, which supports ``async for``.

    The condition that is passed to ``wait_for_view`` runs on the event loop.
    """

    def __init__(self, watch: _watch.ClusterWatch) -> None:
        self._watch = watch

    @property
    def view(self) -> Optional[ClusterView]:
        return self._watch.view

    @property
    def age(self) -> Optional[float]:
        return self._watch.age

    @property
    def outage(self) -> Optional[Failure]:
        return self._watch.outage

    async def wait_for_view(
        self, condition: Callable[[ClusterView], object], *, timeout: Optional[float] = None
    ) -> ClusterView:
        return await _run(self._watch._wakeups, self._watch._wait_for_view(condition, timeout))

    def __aiter__(self) -> AsyncIterator[ClusterView]:
        return _Views(self._watch)

    async def close(self) -> None:
        await _complete(self._watch.close)


class ClusterMember(_Closing):
    """A :class:`rollcall.ClusterMember` whose blocking methods are coroutines.

    The member writes its epoch file on the event loop, and not on another thread. A task therefore cannot be canceled
    after the file has been written but before the task has received the result.
    """

    def __init__(self, member: _member.ClusterMember) -> None:
        self._member = member

    @property
    def node_id(self) -> int:
        return self._member.node_id

    @property
    def state(self) -> SessionState:
        return self._member.state

    @property
    def view(self) -> Optional[ClusterView]:
        return self._member.view

    @property
    def disconnected_since(self) -> Optional[datetime]:
        return self._member.disconnected_since

    async def wait_for_view(
        self, condition: Callable[[ClusterView], object], *, timeout: Optional[float] = None
    ) -> ClusterView:
        return await _run(self._member._wakeups, self._member._wait_for_view(condition, timeout))

    def watch(self, *, listener: Optional[Listener] = None) -> ClusterWatch:
        return ClusterWatch(self._member.watch(listener=listener))

    def start(self) -> contextlib.AbstractAsyncContextManager[ClusterStart]:
        return self._start_block(_member.UnusedStartCheck("async with"))

    @contextlib.asynccontextmanager
    async def _start_block(self, check: _member.UnusedStartCheck) -> AsyncIterator[ClusterStart]:
        check.is_entered = True
        try:
            start = await self.wait_for_start()
            yield start
            await self.report_ready(start)
        except BaseException as e:
            await self.fail(None if isinstance(e, EpochEndedError) else e)
            raise

    async def wait_for_end(self) -> SessionState:
        return await _run(self._member._wakeups, self._member._wait_for_end())

    async def wait_for_start(self, *, timeout: Optional[float] = None) -> ClusterStart:
        return await _run(self._member._wakeups, self._member._wait_for_start(timeout))

    def has_ended(self, start: ClusterStart) -> bool:
        return self._member.has_ended(start)

    async def report_ready(self, start: ClusterStart, *, timeout: Optional[float] = None) -> None:
        await _run(self._member._wakeups, self._member._report_ready(start, timeout))

    def report_leader(self, leader_id: int, *, term: Optional[int] = None) -> None:
        self._member.report_leader(leader_id, term=term)

    def set_ready(self, is_ready: bool, *, reason: Optional[str] = None) -> None:
        self._member.set_ready(is_ready, reason=reason)

    def clear_leader_report(self) -> None:
        self._member.clear_leader_report()

    def update(
        self,
        *,
        address: Optional[tuple[str, int]] = None,
        capabilities: Optional[Sequence[str]] = None,
        metadata: Optional[Mapping[str, str]] = None,
    ) -> None:
        self._member.update(address=address, capabilities=capabilities, metadata=metadata)

    async def retire(self) -> None:
        await _complete(self._member.retire)

    async def fail(self, error: Optional[BaseException]) -> None:
        await _complete(lambda: self._member.fail(error))

    async def close(self) -> None:
        await _complete(self._member.close)

    async def __aexit__(self, _type: object, error: Optional[BaseException], _traceback: object) -> None:
        await self.fail(error)


class NodeSession(_Closing):
    """A :class:`rollcall.NodeSession` whose ``close`` is a coroutine."""

    def __init__(self, session: _session.NodeSession) -> None:
        self._session = session

    @property
    def node_id(self) -> int:
        return self._session.node_id

    @property
    def state(self) -> SessionState:
        return self._session.state

    @property
    def disconnected_since(self) -> Optional[datetime]:
        return self._session.disconnected_since

    @property
    def registration(self) -> Registration:
        return self._session.registration

    def update(
        self,
        *,
        address: Optional[tuple[str, int]] = None,
        capabilities: Optional[Sequence[str]] = None,
        metadata: Optional[Mapping[str, str]] = None,
    ) -> None:
        self._session.update(address=address, capabilities=capabilities, metadata=metadata)

    async def close(self) -> None:
        await _complete(self._session.close)

    async def __aexit__(self, _type: object, error: Optional[BaseException], _traceback: object) -> None:
        await _complete(lambda: self._session._fail(error))


class GatewayClient(_Closing):
    """A :class:`rollcall.GatewayClient` whose calls are coroutines.

    The constructor blocks while it reads the credential files, and while it enrolls with ``ROLLCALL_JOIN_TOKEN``.
    """

    def __init__(
        self,
        targets: Union[str, Sequence[str], None] = None,
        credentials: Union[str, Path, NodeCredentials, None] = None,
        *,
        server_name: Optional[str] = None,
        timeout: float = _client._DEFAULT_CALL_TIMEOUT,
        has_disk: bool = False,
    ) -> None:
        self._client = _client.GatewayClient(
            targets, credentials, server_name=server_name, timeout=timeout, has_disk=has_disk
        )

    @property
    def namespace(self) -> str:
        return self._client.namespace

    @property
    def node_id(self) -> Optional[int]:
        return self._client.node_id

    async def local_address(self) -> str:
        return await asyncio.to_thread(self._client.local_address)

    def peer_tls(self) -> PeerTls:
        return self._client.peer_tls()

    async def register(
        self,
        host: str,
        port: int,
        *,
        capabilities: Sequence[str] = (),
        metadata: Optional[Mapping[str, str]] = None,
        listener: Optional[SessionListener] = None,
        timeout: float = _client._DEFAULT_REGISTER_TIMEOUT,
    ) -> NodeSession:
        description = NodeDescription.of((host, port), capabilities, metadata, leader_eligible=False)
        canceled = threading.Event()
        attempt = asyncio.get_running_loop().run_in_executor(
            None, self._client._register, description, listener, timeout, canceled
        )
        try:
            return NodeSession(await asyncio.shield(attempt))
        except asyncio.CancelledError:
            # The registration keeps running on its thread, so wait for it, and close the session if it has succeeded.
            # If it were left running, it could keep the node registered permanently, or replace the caller's next
            # session.
            canceled.set()
            await _outlast_cancellation(attempt)
            if attempt.exception() is None:
                await _complete(attempt.result().close)
            raise

    def join(
        self,
        host: str,
        port: int,
        *,
        capabilities: Sequence[str] = (),
        metadata: Optional[Mapping[str, str]] = None,
        run: Optional[str] = None,
        epoch_file: Optional[EpochFile] = None,
        listener: Optional[SessionListener] = None,
        leader_eligible: bool = True,
    ) -> ClusterMember:
        member = self._client.join(
            host,
            port,
            capabilities=capabilities,
            metadata=metadata,
            run=run,
            epoch_file=epoch_file,
            listener=listener,
            leader_eligible=leader_eligible,
        )
        return ClusterMember(member)

    def watch(self, *, listener: Optional[Listener] = None) -> ClusterWatch:
        return ClusterWatch(self._client.watch(listener=listener))

    async def nodes(self) -> NodeList:
        return await asyncio.to_thread(self._client.nodes)

    async def leader(self) -> Leadership:
        return await asyncio.to_thread(self._client.leader)

    async def stats(self) -> Stats:
        return await asyncio.to_thread(self._client.stats)

    async def health(self) -> Health:
        return await asyncio.to_thread(self._client.health)

    async def evict(self, node_id: int) -> bool:
        return await asyncio.to_thread(self._client.evict, node_id)

    async def reset_bootstrap(self, reason: str, *, epoch: int, force: bool = False) -> Revision:
        return await asyncio.to_thread(self._client.reset_bootstrap, reason, epoch=epoch, force=force)

    async def fail(self, error: Optional[BaseException]) -> None:
        await _complete(lambda: self._client.fail(error))

    async def close(self) -> None:
        await _complete(self._client.close)

    async def __aexit__(self, _type: object, error: Optional[BaseException], _traceback: object) -> None:
        await self.fail(error)


async def _run(wakeups: Wakeups, wait: Wait[T]) -> T:
    """Like :meth:`Wakeups.run`, but suspends the task instead of blocking the thread."""
    loop, changed = asyncio.get_running_loop(), asyncio.Event()

    def wake_up() -> None:
        with contextlib.suppress(RuntimeError):  # The event loop has been closed, so no task is waiting.
            loop.call_soon_threadsafe(changed.set)

    await asyncio.sleep(0)  # A loop over results that are already available must not starve other tasks.
    with wakeups.subscribed(wake_up):
        while True:
            try:
                timer = loop.call_later(min(next(wait), _MAX_TIMER_DELAY), changed.set)
            except StopIteration as done:
                return cast(T, done.value)
            try:
                await changed.wait()
            finally:
                timer.cancel()
            changed.clear()


async def _complete(call: Callable[[], None]) -> None:
    """Runs the call on a thread, and defers a cancellation until the call has returned."""
    future = asyncio.get_running_loop().run_in_executor(None, call)
    try:
        await asyncio.shield(future)
    finally:
        await _outlast_cancellation(future)


async def _outlast_cancellation(future: "asyncio.Future[Any]") -> None:
    """Waits until the future is done, on behalf of a task that has already been canceled.

    Further cancellations of the task are ignored. Afterward, the caller must re-raise the CancelledError that it has
    caught.
    """
    while not future.done():
        with contextlib.suppress(asyncio.CancelledError):
            await asyncio.wait([future])
