"""A scripted gateway in the test's process, for refusals and stalls that a real gateway cannot produce on demand."""

import queue
import threading
from concurrent.futures import ThreadPoolExecutor

import grpc

from rollcall.v1 import gateway_pb2 as pb


class FakeGateway(grpc.GenericRpcHandler):
    """Serves TLS with the given development certificates. A test controls the responses through the attributes."""

    def __init__(self, files):
        self.lease = 300
        self.serves_streams = False
        self.streamed_heartbeats = 0
        self.delay = 0
        """The seconds to wait before each response, or None to never respond."""
        self.ended = None
        """The reason that the next heartbeat reports for the end of its session, or None to acknowledge it."""
        self.registration_failures = []
        """The names of the status codes with which the next registrations fail, in order."""
        self.state = {}
        """The fields to set in every response that has them, such as revision and state_age_ms."""
        self.watch_messages = queue.SimpleQueue()
        self.renewal_addresses = []
        self.requests = []
        self._refusal = None
        directory = files.certs / "gateway"
        pair = ((directory / "key.pem").read_bytes(), (directory / "cert.pem").read_bytes())
        self._pool = ThreadPoolExecutor(8)
        self._server = grpc.server(self._pool, [self])
        self.port = self._server.add_secure_port("127.0.0.1:0", grpc.ssl_server_credentials([pair]))
        self.target = f"localhost:{self.port}"
        self._server.start()

    def refuse(self, code, retry_after=None, details=None):
        trailers = [] if retry_after is None else [("grpc-retry-pushback-ms", str(int(retry_after) * 1000))]
        trailers += [] if details is None else [("grpc-status-details-bin", details)]
        self._refusal = (grpc.StatusCode[code], trailers)

    def recover(self):
        self._refusal = None

    def close(self):
        self._server.stop(None).wait()
        self._pool.shutdown(wait=False)

    def service(self, handler_call_details):
        name = handler_call_details.method.rpartition("/")[2]
        if name == "KeepAlive":
            if not self.serves_streams:
                return None  # The client falls back to unary heartbeats.
            parse, serialize = pb.HeartbeatRequest.FromString, pb.HeartbeatResponse.SerializeToString
            return grpc.stream_stream_rpc_method_handler(self._keep_alive, parse, serialize)
        parse, serialize = getattr(pb, f"{name}Request").FromString, getattr(pb, f"{name}Response").SerializeToString
        if name == "WatchNodes":
            return grpc.unary_stream_rpc_method_handler(self._watch, parse, serialize)
        return grpc.unary_unary_rpc_method_handler(lambda *call: self._respond(name, *call), parse, serialize)

    def _admit(self, request, context):
        """Applies a delay or a refusal, and returns an event that is set when the call completes."""
        self.requests.append(request)
        completed = threading.Event()
        if not context.add_callback(completed.set):
            completed.set()
        completed.wait(self.delay)
        refusal = self._refusal
        if refusal:
            context.set_trailing_metadata(refusal[1])
            context.abort(refusal[0], "refused by the fake gateway")
        return completed

    def _respond(self, name, request, context):
        self._admit(request, context)
        reply = self._stamped(getattr(pb, f"{name}Response")(epoch=2))
        if name == "RegisterNode":
            if self.registration_failures:
                context.abort(grpc.StatusCode[self.registration_failures.pop(0)], "failed by the fake gateway")
            reply.heartbeat_interval_ms, reply.node_timeout_ms = int(self.lease * 100), int(self.lease * 1000)
        elif name == "HealthCheck":
            reply.renewal_addresses.extend(self.renewal_addresses)
        elif name == "Heartbeat":
            ended, self.ended = self.ended, None
            reply.status, reply.ended = ("acknowledged", 0) if ended is None else ("not_found", ended)
            if request.enrollment_version and ended is None:
                reply.renewal_addresses.extend(self.renewal_addresses)
        return reply

    def _keep_alive(self, requests, context):
        for request in requests:
            self.streamed_heartbeats += 1
            yield self._respond("Heartbeat", request, context)

    def _watch(self, request, context):
        """Sends the queued messages, or an empty snapshot if there are none, and keeps the stream open."""
        completed = self._admit(request, context)
        # Empty the queue before sending. Otherwise, this stream could consume a message that is meant for the next one.
        queued = [self.watch_messages.get() for _ in range(self.watch_messages.qsize())]
        if not queued and request.HasField("after_revision") and self.state:
            yield self._stamped(pb.WatchNodesResponse(resync=pb.WatchResync()))
        yield from queued or [self._stamped(pb.WatchNodesResponse(snapshot=pb.WatchSnapshot(complete=True)))]
        completed.wait()

    def _stamped(self, reply):
        for name in self.state.keys() & set(reply.DESCRIPTOR.fields_by_name):
            setattr(reply, name, self.state[name])
        return reply
