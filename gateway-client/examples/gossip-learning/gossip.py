"""The gossip link: each node serves a JSON document on the port after its Raft port, and fetches those of its peers.

The link is neither encrypted nor authenticated.
"""

import json
import logging
import socket
import socketserver
import threading

TIMEOUT = 2.0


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


def fetch(raft_addresses):
    """Returns the documents of those peers that respond."""
    documents = []
    for address in raft_addresses:
        try:
            with socket.create_connection(_gossip_address(address), TIMEOUT) as peer, peer.makefile() as stream:
                documents.append(json.load(stream))
        except (OSError, ValueError) as e:
            logging.info("Skipping the peer %s: %s", address, e)
    return documents
