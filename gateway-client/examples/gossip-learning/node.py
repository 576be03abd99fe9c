"""Runs one node until it is stopped or has finished, and prints a line of JSON for each round."""

import argparse
import json
import logging
import random
import signal
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import gossip
import learning
import numpy as np
from coordination import CAPABILITY, Group
from pysyncobj import SyncObjException

from rollcall import CredentialsError, EpochEndedError, EpochFile, GatewayClient, GatewayError

PEERS_PER_ROUND = 2

stopping = threading.Event()


class Learner:
    """Holds this node's data, which never leaves the node, and its model, which peers fetch."""

    def __init__(self, tls, data, directory):
        self._tls = tls
        self._data = data
        self._checkpoint = directory / "weights.npy"
        is_restart = self._checkpoint.exists()
        self._weights = np.load(self._checkpoint) if is_restart else learning.train(learning.initial_weights(), data)
        self.model = {"round": 0, "before": self._weights.tolist(), "after": self._weights.tolist()}

    def run_round(self, number, peers):
        """Averages the model with those of a few random peers, and trains it. Returns the accuracy of the average."""
        documents = gossip.fetch(self._tls, random.sample(peers, min(PEERS_PER_ROUND, len(peers))))
        # Use each peer's weights from before this round. Otherwise, the data of faster nodes would count for more.
        models = [peer["before" if peer["round"] == number else "after"] for peer in documents]
        average = learning.average([self._weights, *models])
        self._weights = learning.train(average, self._data)
        self.model = {"round": number, "before": self.model["after"], "after": self._weights.tolist()}
        temporary = self._checkpoint.with_name("new.npy")
        np.save(temporary, self._weights)
        temporary.replace(self._checkpoint)
        return learning.accuracy(average)


def have_all_finished(view, rounds):
    """A node must not leave earlier, because slower nodes need its vote for their last round."""
    nodes = [node for node in view.nodes.values() if CAPABILITY in node.capabilities] if view else []
    return bool(nodes) and all(int(node.metadata.get("round", 0)) >= rounds for node in nodes)


def run(client, options):
    address = f"{options.host}:{options.port}"
    tls = client.peer_tls()
    learner = Learner(tls, learning.training_data(client.node_id % options.parts, options.parts), options.state)
    with client.join(
        options.host, options.port, capabilities=[CAPABILITY], epoch_file=EpochFile(options.state)
    ) as member:
        group = Group(member, tls, address, options.state, options.round_interval)
        gossip.serve(tls, address, lambda: {"members": group.members, **learner.model})
        last_number = 0
        with ThreadPoolExecutor(max_workers=1) as worker:
            while not member.state.is_terminal:  # An outage of the gateway does not end the session.
                if stopping.is_set():  # PySyncObj swallows a SystemExit that is raised while it decodes a message.
                    return
                if 0 < options.rounds <= last_number and have_all_finished(member.view, options.rounds):
                    member.retire()  # Otherwise, Rollcall expects this node to return, and shows the cluster as down.
                    return
                current = group.poll()
                if current is None or current.number == last_number:
                    continue
                result = worker.submit(learner.run_round, current.number, group.peers(current))
                while not result.done():
                    group.poll()  # Raft must keep running while the node trains.
                last_number, accuracy = current.number, result.result()
                group.finish(current.number)
                member.update(metadata={"round": str(current.number), "accuracy": f"{accuracy:.1f}%"})
                line = dict(node=member.node_id, round=current.number, leader=current.leader_id, accuracy=accuracy)
                print(json.dumps(line) + "\n", end="", flush=True)  # One write keeps the lines of nodes apart.
        sys.exit(f"Node {member.node_id} stops, because its session has ended: {member.state.name}")


def stop(*_):
    stopping.set()
    sys.exit()  # Leaving the "with" blocks deregisters the node.


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--gateway", required=True, help="the gateway's address, as HOST:PORT")
    parser.add_argument("--credentials", required=True, help="the directory with this node's credentials")
    parser.add_argument("--state", required=True, type=Path, help="the directory for this node's Raft log and model")
    parser.add_argument("--host", help="this node's IPv4 address (default: that of the route to the gateway)")
    parser.add_argument("--port", required=True, type=int, help="the port for Raft; gossip uses the next port")
    parser.add_argument("--parts", default=5, type=int, help="the number of parts into which the data is divided")
    parser.add_argument("--round-interval", default=1.0, type=float, help="the minimum duration of a round in seconds")
    parser.add_argument("--rounds", default=0, type=int, help="finish when all nodes reach this round (default: never)")
    options = parser.parse_args()
    logging.basicConfig(level=logging.INFO, format=f"{Path(options.credentials).name}: %(message)s")
    for number in signal.SIGINT, signal.SIGTERM:
        signal.signal(number, stop)
    try:
        with GatewayClient(options.gateway, options.credentials) as client:
            options.host = options.host or client.local_address()
            run(client, options)
    except EpochEndedError as e:
        sys.exit(f"{e}\nTo start again as a new node, delete {options.state}.")
    except (CredentialsError, GatewayError, OSError, SyncObjException) as e:
        sys.exit(f"The node on port {options.port} has failed: {e}")


if __name__ == "__main__":
    main()
