"""Joins a cluster, and prints the nodes of each view: view_observer.py CREDENTIALS TARGET..."""

import signal
import sys

from rollcall import GatewayClient

with GatewayClient(sys.argv[2:], sys.argv[1]) as client:
    member = client.join("10.0.0.3", 5000)
    member.watch(listener=lambda view: print("\n".join(f"sees {node}" for node in view.nodes), flush=True))
    signal.pause()
