import signal
import socket
import sys

from rollcall import GatewayClient

for stop in signal.SIGINT, signal.SIGTERM:
    signal.signal(stop, lambda *_: sys.exit())  # Leaving the "with" block deregisters the node.

# The socket stands in for your server. The environment supplies the credentials.
with socket.create_server(("", 0)) as server, GatewayClient() as client:
    member = client.join(client.local_address(), server.getsockname()[1])
    with member.start() as start:
        print("bootstrap the cluster" if start.is_bootstrap else f"join node {start.members[0].id}")
    print(f"node {member.node_id} is ready; press Ctrl-C to leave", flush=True)
    member.wait_for_end()
