"""Tests the asyncio layer against a running gateway, and in particular its cancellation."""

import asyncio
import functools
import inspect
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import rollcall
from harness import TIMEOUT, GatewayCase, await_heartbeats, cluster_health
from rollcall import EpochEndedError, EpochFile, SessionListener, SessionState, aio
from rollcall._internal.session.session_loop import SessionLoop


def on_event_loop(test):
    """Runs the test with only one executor thread, so that the test hangs if a wait occupies a thread."""

    async def main(self):
        asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(1))
        await asyncio.wait_for(test(self), TIMEOUT)

    return functools.wraps(test)(lambda self: asyncio.run(main(self)))


async def suspended(awaitable):
    """Starts a task, and returns it once it has had time to reach its first wait."""
    task = asyncio.ensure_future(awaitable)
    for _ in range(5):
        await asyncio.sleep(0)
    return task


class AsyncioTest(GatewayCase):
    def setUp(self):
        super().setUp()
        self.shared()  # The gateway must not start within the time limit of the first test.

    def async_client(self, node_id, target=None):
        return aio.GatewayClient(target or self.shared().target, self.node(node_id), timeout=TIMEOUT)

    async def assert_canceled(self, task):
        task.cancel()
        with self.assertRaises(asyncio.CancelledError):
            await task

    async def reached(self, event):
        while not event.is_set():
            await asyncio.sleep(0.005)

    def test_methods_have_the_parameters_of_their_namesakes(self):
        def parameters(method):
            return [(p.name, p.kind, p.default) for p in inspect.signature(method).parameters.values()]

        for name in aio.__all__:
            ours, blocking = getattr(aio, name), getattr(rollcall, name)
            self.assertEqual([], [each for each in dir(blocking) if each[0] != "_" and not hasattr(ours, each)])
            for method, function in inspect.getmembers(blocking, inspect.isfunction):
                if not method.startswith("_"):
                    self.assertEqual(parameters(function), parameters(getattr(ours, method)), method)

    @on_event_loop
    async def test_session_keeps_its_heartbeats_while_the_event_loop_is_blocked(self):
        async with self.async_client(1) as client, client.watch() as watch:
            waiting = await suspended(watch.wait_for_view(lambda view: 1 in view.nodes and view.nodes[1].metadata))
            async with await client.register("10.0.0.1", 5000, capabilities=["raft"]) as session:
                session.update(metadata={"round": "1"})
                self.assertEqual({"round": "1"}, (await waiting).nodes[1].metadata)
                self.assertIsNone((await client.leader()).leader)
                self.assertFalse((await client.stats()).bootstrap_initiated)
                session._session._heartbeat_interval = 0.02
                await_heartbeats(session._session, 2)
            self.assertEqual([], await client.nodes())
            with self.assertRaises(TimeoutError):
                await watch.wait_for_view(lambda _: False, timeout=0.01)

    @on_event_loop
    async def test_canceled_iteration_loses_no_view_and_close_ends_it(self):
        async with self.async_client(1) as client:
            watch = client.watch()
            views = watch.__aiter__()
            self.assertEqual({}, (await views.__anext__()).nodes)
            pending = await suspended(views.__anext__())
            # The change arrives while the event loop is blocked, so the task is canceled after its wakeup.
            self.client(2, self.shared().target).register("10.0.0.2", 5000)
            watch._watch.wait_for_view(lambda view: view.nodes, timeout=TIMEOUT)
            await self.assert_canceled(pending)
            self.assertEqual(set(), watch._watch._wakeups._callbacks)
            self.assertEqual([2], list((await views.__anext__()).nodes))
            pending = await suspended(views.__anext__())
        with self.assertRaises(StopAsyncIteration):
            await pending

    @on_event_loop
    async def test_b3_member_receives_its_start_after_a_canceled_wait_and_a_void_start_is_refused(self):
        file = EpochFile(tempfile.mkdtemp(dir=self.files.directory))
        async with self.async_client(1) as one, self.async_client(2) as two:
            first = one.join("10.0.0.1", 5000)
            void = await first.wait_for_start()
            self.operator(self.shared()).reset_bootstrap("test", epoch=1, force=True)
            with self.assertRaises(EpochEndedError):
                await first.report_ready(void)
            start = await first.wait_for_start()
            second = two.join("10.0.0.2", 5000, epoch_file=file)
            await self.assert_canceled(await suspended(second.wait_for_start()))
            await first.report_ready(start)
            start = await second.wait_for_start()
            self.assertEqual((False, [1]), (start.is_restart, [node.id for node in start.members]))
            await second.report_ready(start)
            self.assertTrue(file.has_been_ready())

    @on_event_loop
    async def test_h1_member_with_a_disk_is_expected_until_it_retires(self):
        file = EpochFile(tempfile.mkdtemp(dir=self.files.directory))
        for leave, health in (aio.ClusterMember.close, "down"), (aio.ClusterMember.retire, "empty"):
            async with self.async_client(1) as client:
                member = client.join("10.0.0.1", 5000, epoch_file=file)
                await member.report_ready(await member.wait_for_start())
                await member.wait_for_view(lambda view: view.ready_members)
                await leave(member)
                self.assertIs(SessionState.CLOSED, member.state)
            self.assertEqual(health, cluster_health(self.operator(self.shared())))

    @on_event_loop
    async def test_b3_canceled_start_closes_the_member_and_a_started_member_ends_with_its_epoch(self):
        async with self.async_client(1) as one, self.async_client(2) as two:
            first = one.join("10.0.0.1", 5000)
            async with first.start() as start:
                self.assertTrue(start.is_bootstrap)
                second = two.join("10.0.0.2", 5000)
                await self.assert_canceled(await suspended(second.start().__aenter__()))
                self.assertIs(rollcall.SessionState.CLOSED, second.state)
            first.update(metadata={"round": "1"})
            await first.wait_for_view(lambda view: 1 in view.nodes and view.nodes[1].metadata)
            async with first.watch() as watch:
                self.assertEqual({"round": "1"}, watch.view.nodes[1].metadata)
            end = await suspended(first.wait_for_end())
            self.operator(self.shared()).reset_bootstrap("test", epoch=1, force=True)
            self.assertIs(rollcall.SessionState.EPOCH_ENDED, await end)

    @on_event_loop
    async def test_canceled_registration_removes_the_node_despite_a_second_cancellation(self):
        registered, resume = threading.Event(), threading.Event()
        listener = SessionListener()
        listener.registered = lambda _: (registered.set(), resume.wait(TIMEOUT))
        async with self.async_client(1) as client:
            task = await suspended(client.register("10.0.0.1", 5000, listener=listener))
            await self.reached(registered)
            for _ in range(2):
                task.cancel()
                await suspended(asyncio.sleep(0))
            resume.set()
            await self.assert_canceled(task)
            self.assertEqual([], self.operator(self.shared()).nodes())

    @on_event_loop
    async def test_canceled_registration_stops_retrying(self):
        relay = self.relay(self.shared())
        relay.cut()
        with mock.patch.object(SessionLoop, "_backoff", return_value=TIMEOUT) as backoff:
            async with self.async_client(1, relay.target) as client:
                await self.assert_canceled(await suspended(client.register("10.0.0.1", 5000, timeout=2 * TIMEOUT)))
        backoff.assert_called_once()

    @on_event_loop
    async def test_canceled_close_completes_even_if_it_has_not_started(self):
        resume = threading.Event()
        async with self.async_client(1) as client:
            session = await client.register("10.0.0.1", 5000)
            busy = await suspended(asyncio.to_thread(resume.wait, TIMEOUT))
            closing = await suspended(session.close())
            closing.cancel()
            await suspended(asyncio.sleep(0))
            is_done_early = closing.done()
            resume.set()
            await self.assert_canceled(closing)
            self.assertEqual((False, SessionState.CLOSED), (is_done_early, session.state))
            self.assertEqual([], self.operator(self.shared()).nodes())
            await busy
