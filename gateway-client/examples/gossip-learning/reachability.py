"""Detects that a node cannot reach its peers. Rollcall cannot see this, because the node's heartbeats still arrive."""

from collections import deque

RECENT_ROUNDS = 5
MAX_NAMED_PEERS = 3
ADVICE = "Nodes need a routed network, so check NAT, firewalls and --host."


class Reachability:
    """Evaluates the results of fetches, which map each peer's address to its document, or to None on failure."""

    def __init__(self):
        self.problem = ""
        """The reason why this node is unready, which is empty while it is ready."""
        self._recent = deque(maxlen=RECENT_ROUNDS)
        self._rounds = self._rounds_alone = 0

    def record_round(self, results):
        """Records the results of a round's fetches, and updates the count of rounds that this node has trained alone.

        The count grows by the fraction of the fetches that failed, or by 1 if the round had no peers.
        """
        self._rounds += 1
        self._rounds_alone += len(_failed(results)) / len(results) if results else 1
        self.record_fetches(results)

    def record_fetches(self, results):
        if not results:
            return  # The first node must stay ready while it lacks peers, because others can join only a ready node.
        self._recent.append(results)
        failed = [address for recent in self._recent for address in _failed(recent)]
        if any(results.values()):
            self.problem = ""
        elif len(self._recent) == RECENT_ROUNDS and len(failed) > sum(map(len, self._recent)) / 2:
            named = ", ".join(sorted(set(failed))[:MAX_NAMED_PEERS])
            self.problem = f"Cannot fetch models from {named}. {ADVICE}"

    @property
    def has_mostly_trained_alone(self):
        return self._rounds_alone > self._rounds / 2


def _failed(results):
    return [address for address, document in results.items() if document is None]
