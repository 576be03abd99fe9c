"""Runs a node for StaleGatewayClientsIT: leader_observer.py CREDENTIALS TARGET...

Prints the leader and the staleness that the node sees through a watch and through reads, whenever they change. The
reads use a second client, so that the watch cannot move them to another gateway.
"""

import sys
import time

from rollcall import GatewayClient, GatewayError

credentials, *targets = sys.argv[1:]
with GatewayClient(targets, credentials) as client, GatewayClient(targets, credentials) as reader:
    watch = client.watch()
    reader.leader()
    watch.wait_for_view(bool)
    print("connected", flush=True)
    client._register_eligible("127.0.0.1", 3)  # Node 2 reports a leader without waiting for a ready step.
    previous = None
    while True:
        try:
            leadership = reader.leader()
            line = f"watch={watch.view.leader_id} read={leadership.leader and leadership.leader.id}"
            line += f" stale={leadership.age > 0}"
        except GatewayError as e:
            line = e.code
        if line != previous:
            print(line, flush=True)
        previous = line
        time.sleep(0.1)
