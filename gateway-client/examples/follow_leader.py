"""Follows the leader and calls each peer over mutual TLS: follow_leader.py GATEWAY CREDENTIALS"""

import signal
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import grpc

from rollcall import GatewayClient


def serve(tls, host):
    greet = grpc.unary_unary_rpc_method_handler(lambda _, context: b"hello, node %d" % tls.node_id(context))
    service = grpc.method_handlers_generic_handler("Peer", {"Greet": greet})
    server, port = tls.grpc_server(f"[{host}]:0" if ":" in host else f"{host}:0", ThreadPoolExecutor(4))
    server.add_generic_rpc_handlers([service])
    server.start()
    return server, port


def call(tls, node):
    try:
        with tls.grpc_channel(node.id, node.address) as channel:
            return channel.unary_unary("/Peer/Greet")(b"", timeout=2).decode()
    except grpc.RpcError as error:  # A listed peer may have just failed.
        return error.code().name


signal.signal(signal.SIGTERM, lambda *_: sys.exit())  # Leaving the "with" block deregisters the node.
gateway, credentials = sys.argv[1:]
with GatewayClient(gateway, credentials) as client:
    tls, host = client.peer_tls(), client.local_address()
    server, port = serve(tls, host)
    member = client.join(host, port)
    with member.start() as start:
        # Rollcall elects nobody. Here, the node that creates the cluster leads it, and has no successor.
        # A real cluster runs an election, such as Raft's, and reports each winner with its term.
        if start.is_bootstrap:
            member.report_leader(member.node_id, term=1)
    member.wait_for_view(lambda view: member.node_id in view.nodes)
    while not member.state.is_terminal:
        view = member.view  # This is the latest view, which remains available while the gateway is down.
        print(f"leader: {view.leader_id}", flush=True)
        for node in view.ready_members:
            if node.id != member.node_id:
                role = "leader" if node.id == view.leader_id else "peer"
                print(f"{role} {node.id} at {node.address}: {call(tls, node)}", flush=True)
        time.sleep(1)
    sys.exit(f"the session has ended: {member.state.value}")
