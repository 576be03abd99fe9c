"""Runs one node until it is stopped or has finished, and prints a line of JSON for each round."""

import argparse
import contextlib
import json
import logging
import math
import random
import signal
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import gossip
import learning
import numpy as np
from coordination import CAPABILITY, ROUND_TIMEOUT, Group, JoinError
from pysyncobj import SyncObjException
from reachability import ADVICE, Reachability

from rollcall import CredentialsError, EpochEndedError, EpochFile, GatewayClient, GatewayError

PEERS_PER_ROUND = 2
STALL_TIMEOUT = 120.0
"""The seconds without a round after which a node with --rounds gives up, so that it does not block the next run."""

stopping = threading.Event()


class Learner:
    """Holds this node's data, which never leaves the node, and its model, which peers fetch."""

    def __init__(self, data, directory):
        self._data = data
        self._checkpoint = directory / "weights.npy"
        is_restart = self._checkpoint.exists()
        self._weights = np.load(self._checkpoint) if is_restart else learning.train(learning.initial_weights(), data)
        self.model = {"round": 0, "before": self._weights.tolist(), "after": self._weights.tolist()}

    def run_round(self, number, documents):
        """Averages the model with those in the peers' documents, and trains it. Returns the accuracy of the average."""
        # A faster peer may already have trained in this round. Use its weights from before that training, or the data
        # of faster nodes would count for more.
        models = [peer["before" if peer["round"] == number else "after"] for peer in documents]
        average = learning.average([self._weights, *models])
        self._weights = learning.train(average, self._data)
        self.model = {"round": number, "before": self.model["after"], "after": self._weights.tolist()}
        temporary = self._checkpoint.with_name("new.npy")
        np.save(temporary, self._weights)
        temporary.replace(self._checkpoint)
        return learning.accuracy(average)


class Node:
    """Takes part in the group's rounds, and reports its progress and its readiness to Rollcall."""

    def __init__(self, member, tls, directory, options):
        self._member, self._tls, self._options = member, tls, options
        self._learner = Learner(learning.training_data(member.node_id % options.parts, options.parts), directory)
        self._group = Group(member, f"{options.host}:{options.port}", directory, options.round_interval)
        self._reachability = Reachability()
        self._worker = ThreadPoolExecutor(max_workers=1)
        # The group adds one node per round, so the last node may wait for as many rounds as there are parts.
        self._timeout = STALL_TIMEOUT + options.parts * options.round_interval if options.rounds else math.inf

    def join(self):
        def document():
            return {"run": self._options.run, "members": self._group.members, **self._learner.model}

        address = f"{self._options.listen or self._options.host}:{self._options.port}"
        gossip.serve(self._tls, address, document)
        self._group.start(self._tls, address, self._timeout)

    def train(self):
        rounds, last_number = self._options.rounds, 0
        trained_at = fetched_at = time.monotonic()
        while not self._member.state.is_terminal:  # An outage of the gateway does not end the session.
            if stopping.is_set():  # PySyncObj swallows a SystemExit that is raised while it decodes a message.
                return
            is_stalled = time.monotonic() - trained_at > self._timeout
            # A node that has finished its rounds keeps running until all others have finished too, because they need
            # its Raft vote to begin their last round.
            if 0 < rounds <= last_number and (is_stalled or self._group.have_all_finished(rounds)):
                self._finish()
                return
            if is_stalled:
                raise TimeoutError(f"Most members have been down or unreachable for {self._timeout:.0f} s. {ADVICE}")
            current = self._group.poll()
            if current is not None and current.number != last_number:
                self._run_round(current)
                last_number = current.number
                trained_at = fetched_at = time.monotonic()
            elif time.monotonic() - fetched_at > self._options.round_interval + ROUND_TIMEOUT:
                # No round has begun for a while, so test the peers directly. A node that is cut off from Raft gets no
                # rounds, and would otherwise never notice the problem and stay ready.
                fetched_at = time.monotonic()
                self._reachability.record_fetches(self._while_voting(self._fetch, self._group.active_peers()))
                self._report_readiness()
        sys.exit(f"Node {self._member.node_id} stops, because its session has ended: {self._member.state.name}")

    def _run_round(self, current):
        results = self._while_voting(self._fetch, self._group.peers(current))
        accuracy = self._while_voting(self._learner.run_round, current.number, filter(None, results.values()))
        self._group.finish(current.number)
        self._reachability.record_round(results)
        self._report_readiness()
        self._member.update(metadata={"round": str(current.number), "accuracy": f"{accuracy:.1f}%"})
        line = dict(node=self._member.node_id, round=current.number, leader=current.leader_id, accuracy=accuracy)
        print(json.dumps(line) + "\n", end="", flush=True)  # One write keeps the lines of nodes apart.

    def _fetch(self, peers):
        """Returns the documents of a few random peers by address, with None for each failure."""
        results = {}
        for node_id, address in random.sample(peers, min(PEERS_PER_ROUND, len(peers))):
            documents = gossip.fetch(self._tls, [(node_id, address)])
            # A peer that has finished may already serve its next run at the same address.
            results[address] = next((found for found in documents if found["run"] == self._options.run), None)
        return results

    def _while_voting(self, function, *arguments):
        """Returns the result of a slow function, and keeps Raft running in the meantime."""
        result = self._worker.submit(function, *arguments)
        while not result.done():
            self._group.poll()
        return result.result()

    def _report_readiness(self):
        problem = self._reachability.problem
        self._member.set_ready(not problem, reason=problem)

    def _finish(self):
        self._member.retire()  # Otherwise, Rollcall expects this node to return, and shows the cluster as down.
        if self._options.parts > 1 and self._reachability.has_mostly_trained_alone:
            sys.exit(
                f"Node {self._member.node_id} has mostly trained alone, so do not use its result. "
                f"Its peers started too late or were unreachable. {ADVICE}"
            )


def run(client, options):
    tls = client.peer_tls()
    # A named run must not inherit a Raft log or a model, even from an earlier run of the same name.
    storage = contextlib.nullcontext(options.state) if options.state else tempfile.TemporaryDirectory(prefix="gossip-")
    cluster = {"epoch_file": EpochFile(options.state)} if options.state else {"run": options.run}
    with storage as directory, client.join(options.host, options.port, capabilities=[CAPABILITY], **cluster) as member:
        node = Node(member, tls, Path(directory), options)
        node.join()
        node.train()


def stop(*_):
    stopping.set()
    sys.exit()  # Leaving the "with" blocks deregisters the node.


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--gateway", help="the gateway's address, as HOST:PORT (default: that of the enrollment)")
    parser.add_argument(
        "--credentials",
        help="the directory with this node's credentials (default: from the environment)",
    )
    mode = parser.add_mutually_exclusive_group(required=True)
    mode.add_argument("--state", type=Path, help="the directory that keeps the Raft log and the model across restarts")
    mode.add_argument("--run", help="the name of a run that keeps no state; needs the bootstrap policy when-empty")
    parser.add_argument("--host", help="the IPv4 address to advertise (default: that of the route to the gateway)")
    parser.add_argument("--listen", help="the IPv4 address to listen on, as in a container (default: that of --host)")
    # Nodes that share a host need different pairs of ports. SLURM may put several tasks or jobs on one host, so a batch
    # script computes each task's port from SLURM_JOB_ID and SLURM_PROCID.
    parser.add_argument("--port", required=True, type=int, help="the port for Raft; gossip uses the next port")
    parser.add_argument("--parts", default=5, type=int, help="the number of parts into which the data is divided")
    parser.add_argument("--round-interval", default=1.0, type=float, help="the minimum duration of a round in seconds")
    parser.add_argument("--rounds", default=0, type=int, help="finish when all nodes reach this round (default: never)")
    options = parser.parse_args()
    logging.basicConfig(level=logging.INFO, format=f"{Path(options.credentials or 'node').name}: %(message)s")
    for number in signal.SIGINT, signal.SIGTERM:
        signal.signal(number, stop)
    try:
        with GatewayClient(options.gateway, options.credentials, has_disk=bool(options.state)) as client:
            options.host = options.host or client.local_address()
            run(client, options)
    except (EpochEndedError, JoinError) as e:
        sys.exit(f"{e}\nTo start again as a new node, delete {options.state}." if options.state else str(e))
    except (CredentialsError, GatewayError, OSError, SyncObjException, ValueError) as e:
        sys.exit(f"The node on port {options.port} has failed: {e}")


if __name__ == "__main__":
    main()
