"""The gossip link: each node serves a JSON document on the port after its Raft port, and fetches those of its peers.

The link uses mutual TLS, so only the nodes of the namespace can read or supply a document.
"""

import json
import logging
import socket
import socketserver
import threading
import time

TIMEOUT = 2.0
MAX_DOCUMENT_BYTES = 16 << 20


def _gossip_address(raft_address):
    host, port = raft_address.rsplit(":", 1)
    return host, int(port) + 1


def serve(tls, raft_address, document):
    """Sends the result of document() to every peer that connects, until the process exits."""
    context = tls.server_context()

    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            self.request.settimeout(TIMEOUT)
            try:
                # The handshake runs on this connection's thread, where a stalled peer cannot block the others.
                with context.wrap_socket(self.request, server_side=True) as peer:
                    peer.sendall(json.dumps(document()).encode())
            except OSError as e:
                logging.info("Closing the connection from %s: %s", self.client_address[0], e)

    class Server(socketserver.ThreadingTCPServer):
        allow_reuse_address = daemon_threads = True

    threading.Thread(target=Server(_gossip_address(raft_address), Handler).serve_forever, daemon=True).start()


def _download(context, raft_address):
    """Downloads a peer's document within TIMEOUT seconds in total.

    A socket's timeout applies only to each read, so a slow peer could otherwise delay a round indefinitely.
    """
    deadline, content = time.monotonic() + TIMEOUT, b""
    with socket.create_connection(_gossip_address(raft_address), TIMEOUT) as tcp, context.wrap_socket(tcp) as peer:
        while (remaining := deadline - time.monotonic()) > 0 and len(content) <= MAX_DOCUMENT_BYTES:
            peer.settimeout(remaining)
            if not (chunk := peer.recv(1 << 16)):
                return content
            content += chunk
    raise OSError("the response is too slow or too large")


def fetch(tls, peers):
    """Returns the documents of those peers that respond. Each peer is a pair of a node id and a Raft address."""
    documents = []
    for node_id, address in peers:
        try:
            documents.append(json.loads(_download(tls.client_context(node_id), address)))
        except (OSError, ValueError) as e:
            logging.info("Skipping the peer %s: %s", address, e)
    return documents
