"""The Python nodes of restarts.py: fleet.py python|legacy FILE

The class Fleet in deployment.py describes the input and output.

``fleet.py enroll FILE`` enrolls the directories in a file whose lines consist of a join token and a directory.
"""

import random
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import grpc

import rollcall
from rollcall.v1 import gateway_pb2 as pb

NODES_PER_WATCHER = 10


class PythonNode(rollcall.SessionListener):
    def __init__(self, targets, credentials, watches):
        self.expired_at = 0
        client = rollcall.GatewayClient(targets.split(","), credentials, server_name="localhost")
        self._session = client.register(targets.split(":")[0], 7000, listener=self)
        self._watch = client.watch() if watches else None

    def lease_lost(self):
        self.expired_at = time.monotonic_ns()

    def is_back_since(self, since):
        silence = time.time() - self._session._last_response_at  # The public API reports only outages.
        return time.monotonic_ns() - silence * 1e9 > since and not (self._watch and self._watch.outage)


class LegacyNode:
    """Makes unary calls on one plain channel, with gRPC's own reconnection and the timing of legacy clients."""

    INTERVAL, TIMEOUT = 30, 10

    def __init__(self, target, credentials, _):
        self.expired_at = self._acknowledged_at = 0
        with rollcall.GatewayClient(credentials=credentials) as client:
            self._id = client.node_id
        tls = grpc.ssl_channel_credentials(*((credentials / f"{n}.pem").read_bytes() for n in ("ca", "key", "cert")))
        self._channel = grpc.secure_channel(target, tls, [("grpc.ssl_target_name_override", "localhost")])
        self._token = [("authorization", f"Bearer {(credentials / 'token.jwt').read_text().strip()}")]
        self._registration = pb.RegisterNodeRequest(node_id=self._id, ip_address=target.split(":")[0], port=7000)
        self._call("RegisterNode", self._registration)
        threading.Thread(target=self._run, daemon=True).start()

    def _call(self, method, request):
        call = self._channel.unary_unary(f"/GatewayService/{method}")
        return call(request.SerializeToString(), timeout=self.TIMEOUT, metadata=self._token)

    def _run(self):
        time.sleep(random.uniform(0, self.INTERVAL))
        while True:
            try:
                self._send_heartbeat()
            except grpc.RpcError as e:
                print(e.code(), file=sys.stderr)
            time.sleep(self.INTERVAL)

    def _send_heartbeat(self):
        reply = pb.HeartbeatResponse.FromString(self._call("Heartbeat", pb.HeartbeatRequest(node_id=self._id)))
        if reply.status == "acknowledged":
            self._acknowledged_at = time.monotonic_ns()
        else:
            self.expired_at = time.monotonic_ns()
            self._call("RegisterNode", self._registration)

    def is_back_since(self, since):
        return self._acknowledged_at > since


def main(role, file):
    rows = [line.split(" ", 1) for line in Path(file).read_text().splitlines()]
    if role == "enroll":
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda row: rollcall.enroll(*row), rows))
        return
    kind = {"python": PythonNode, "legacy": LegacyNode}[role]
    nodes = [kind(targets, Path(path), i % NODES_PER_WATCHER == 0) for i, (targets, path) in enumerate(rows)]
    for since in map(int, sys.stdin):
        back = sum(node.is_back_since(since) for node in nodes)
        print(back, sum(node.expired_at > since for node in nodes), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
