"""The legacy client's command line. Registers a node, prints the cluster's state, and runs until it is stopped."""

import argparse
import logging
import signal
import sys
import time

from ._client import FAILURES, GRPCGatewayClient


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m rollcall.legacy", description=__doc__)
    parser.add_argument("--gateway-host", default="localhost")
    parser.add_argument("--gateway-port", type=int, default=8090)
    parser.add_argument("--node-id", type=int, required=True, help="the node id, which must match the certificate")
    parser.add_argument("--ip", help="this node's address (default: the local address of the route to the gateway)")
    parser.add_argument("--port", type=int, default=5000)
    parser.add_argument(
        "--log-level", default="INFO", type=str.upper, choices=["DEBUG", "INFO", "WARN", "WARNING", "ERROR", "CRITICAL"]
    )
    parser.add_argument("--credentials", help="the credentials directory (default: $ROLLCALL_CREDENTIALS)")
    options = parser.parse_args()
    logging.basicConfig(level=options.log_level)

    for signal_number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(signal_number, lambda *_: sys.exit())
    client = GRPCGatewayClient(options.gateway_host, options.gateway_port, credentials=options.credentials)
    return _run(client, options)  # The node leaves when the process exits.


def _run(client: GRPCGatewayClient, options: argparse.Namespace) -> int:
    try:
        ip = options.ip or client._get_client(options.node_id).local_address()
        while True:
            is_bootstrap, cluster_info = client.discover_cluster(
                options.node_id, ip, options.port, ["raft", "gossip", "test"]
            )
            if not client._is_waiting:
                break
    except FAILURES as e:
        print(f"node {options.node_id} could not register: {e}", file=sys.stderr)
        return 1
    nodes, leader = cluster_info["nodes"], cluster_info["leader"]
    print("bootstrap:", is_bootstrap)
    print("members:", *(f"{node['node_id']} at {node['ip_address']}:{node['port']}" for node in nodes))
    print("leader:", leader and leader["node_id"])
    print("statistics:", client.get_stats(), flush=True)
    while True:
        time.sleep(1)


if __name__ == "__main__":
    sys.exit(main())
