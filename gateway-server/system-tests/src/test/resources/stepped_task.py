"""The Python form of SteppedTask.java: stepped_task.py PORT [RUN]"""

import sys

from rollcall import GatewayClient


def main(port, run=None):
    with GatewayClient() as client, client.join("127.0.0.1", int(port), run=run) as member:
        print("joining", client.node_id, flush=True)
        with member.start() as start:
            print("starting", "bootstrap" if start.is_bootstrap else "join", start.epoch, flush=True)
            input()
        print("ready", flush=True)
        if input() == "throw":
            raise RuntimeError("the task has crashed")


main(*sys.argv[1:])
