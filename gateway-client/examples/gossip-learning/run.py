"""Starts five nodes on this machine, and prints their accuracy in each round. Stop them with Ctrl-C."""

# The nodes need NumPy and PySyncObj, which Debian packages as python3-numpy and python3-pysyncobj.

import argparse
import json
import os
import signal
import subprocess
import sys
from pathlib import Path

import learning

NODE_IDS = range(1, 6)


def start_node(node_id, options, output):
    command = [sys.executable, str(Path(__file__).with_name("node.py")), f"--gateway={options.gateway}"]
    command += [f"--credentials={options.credentials}/node-{node_id}"]
    command += [f"--state={options.state}/node-{node_id}" if options.run is None else f"--run={options.run}"]
    command += [f"--port={options.port + 2 * (node_id - 1)}", f"--parts={len(NODE_IDS)}", "--host=127.0.0.1"]
    command += [f"--rounds={options.rounds}"]
    # A separate session keeps Ctrl-C from reaching the node, which would otherwise be interrupted twice.
    return subprocess.Popen(command, stdout=output, start_new_session=True)


def print_row(result, accuracies):
    cells = "".join(f"{accuracies.get(node_id, '-'):>8}" for node_id in NODE_IDS)
    print(f"{result['round']:5}{result['leader']:8}{cells}", flush=True)


def print_rounds(lines):
    """Prints a row for each round, as soon as a node has finished a later round."""
    latest, row = None, {}
    for result in map(json.loads, lines):
        if latest is None:
            print("round  leader" + "".join(f"  node {node_id}" for node_id in NODE_IDS))
        elif result["round"] < latest["round"]:
            continue
        elif result["round"] > latest["round"]:
            print_row(latest, row)
            row = {}
        latest, row[result["node"]] = result, f"{result['accuracy']:.1f}%"
    if latest is not None:
        print_row(latest, row)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("credentials", help="the directory that contains the credentials node-1 to node-5")
    parser.add_argument("--gateway", default="localhost:8090", help="the gateway's address (default: %(default)s)")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--state", default="gossip-state", help="the nodes' storage directory (default: %(default)s)")
    mode.add_argument("--run", help="the name of a run that keeps no state; needs the bootstrap policy when-empty")
    parser.add_argument("--port", default=7100, type=int, help="the first of ten ports (default: %(default)s)")
    parser.add_argument("--rounds", default=0, type=int, help="finish when all nodes reach this round (default: never)")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())

    parts = [learning.training_data(part, len(NODE_IDS)) for part in range(len(NODE_IDS))]
    alone = max(learning.accuracy_without_gossip([part]) for part in parts)
    print(f"Training on the pooled data reaches {learning.accuracy_without_gossip(parts):.1f}%.")
    print(f"A node that trains only on its own part reaches at most {alone:.1f}%.")

    reader, writer = os.pipe()
    nodes = [start_node(node_id, options, writer) for node_id in NODE_IDS]
    os.close(writer)
    try:
        print("The process ids of nodes 1 to 5 are", *(node.pid for node in nodes), flush=True)
        print_rounds(open(reader, closefd=False))
        if not options.rounds or any(node.wait() for node in nodes):
            sys.exit("All nodes have exited.")
    except KeyboardInterrupt:
        print("Stopping the nodes.")
    finally:
        for node in nodes:
            node.terminate()
        for node in nodes:
            node.wait()


if __name__ == "__main__":
    main()
