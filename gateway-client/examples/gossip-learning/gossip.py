"""The gossip link: each node serves a JSON document on the port after its Raft port, and fetches those of its peers.

The link is neither encrypted nor authenticated.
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


def serve(raft_address, document):
    """Sends the result of document() to every peer that connects, until the process exits."""

    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            self.request.sendall(json.dumps(document()).encode())

    class Server(socketserver.ThreadingTCPServer):
        allow_reuse_address = daemon_threads = True

    threading.Thread(target=Server(_gossip_address(raft_address), Handler).serve_forever, daemon=True).start()


def _download(raft_address):
    """A socket's timeout applies to each read, so a slow peer could otherwise delay a round indefinitely."""
    deadline, content = time.monotonic() + TIMEOUT, b""
    with socket.create_connection(_gossip_address(raft_address), TIMEOUT) as peer:
        while (remaining := deadline - time.monotonic()) > 0 and len(content) <= MAX_DOCUMENT_BYTES:
            peer.settimeout(remaining)
            if not (chunk := peer.recv(1 << 16)):
                return content
            content += chunk
    raise OSError("the response is too slow or too large")


def fetch(raft_addresses):
    """Returns the documents of those peers that respond."""
    documents = []
    for address in raft_addresses:
        try:
            documents.append(json.loads(_download(address)))
        except (OSError, ValueError) as e:
            logging.info("Skipping the peer %s: %s", address, e)
    return documents
