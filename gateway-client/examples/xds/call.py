"""Repeatedly calls the given xDS targets, such as xds:///raft, and prints the result whenever it changes."""

import signal
import sys
import time

import grpc

signal.signal(signal.SIGTERM, lambda *_: sys.exit())

# This example calls the standard gRPC health service. An empty request checks the health of the whole server.
# To call your own services, use generated stubs instead.
CHECKS = [grpc.insecure_channel(target).unary_unary("/grpc.health.v1.Health/Check") for target in sys.argv[1:]]

previous = None
while True:
    for check in CHECKS:
        try:
            check(b"", timeout=30)
            result = "succeeded"
        except grpc.RpcError as error:
            result = f"failed: {error.details()}"
        if result != previous:
            print(result, flush=True)
        previous = result
    time.sleep(0.1)
