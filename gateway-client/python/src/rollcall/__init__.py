"""Client for the Rollcall gateway: registers a node, keeps it registered and discovers its peers.

::

    from rollcall import GatewayClient

    with GatewayClient("gateway.example:8090", "/etc/node/rollcall") as client:
        with client.register("10.0.0.7", 5000, ["raft"]) as session:
            if session.is_bootstrap:
                ...  # bootstrap the cluster
            else:
                ...  # join session.members

A node without credentials obtains them with :func:`enroll`.
For nodes that were written against the legacy client, see :mod:`rollcall.legacy`.
"""

from ._credentials import Credentials
from ._enrollment import enroll
from ._errors import CredentialsError, GatewayError
from ._model import Health, Leadership, LeaderReport, Node, NodeList, Registration, Revision, Stats
from ._session import NodeSession, SessionListener, SessionState
from ._watch import Change, ClusterView, ClusterWatch
from .client import GatewayClient

__all__ = [
    "Change",
    "ClusterView",
    "ClusterWatch",
    "Credentials",
    "CredentialsError",
    "GatewayClient",
    "GatewayError",
    "Health",
    "LeaderReport",
    "Leadership",
    "Node",
    "NodeList",
    "NodeSession",
    "Registration",
    "Revision",
    "SessionListener",
    "SessionState",
    "Stats",
    "enroll",
]
