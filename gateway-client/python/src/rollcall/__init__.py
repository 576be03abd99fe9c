"""Client for the Rollcall gateway: registers a node, keeps it registered and discovers its peers.

::

    from rollcall import GatewayClient

    with GatewayClient("gateway.example:8090", "/etc/node/rollcall") as client:
        member = client.join("10.0.0.7", 5000)
        with member.start() as start:
            ...  # Create the cluster if start.is_bootstrap, or else join start.members.
        member.wait_for_end()

To only list a node, such as an HTTP service, use :meth:`GatewayClient.register`.
A node without credentials obtains them with :func:`enroll`.
For asyncio, see :mod:`rollcall.aio`.
For nodes that were written against the legacy client, see :mod:`rollcall.legacy`.

The API consists of the names in each module's ``__all__``, and their members without a leading underscore. The
constructors of the objects that a client returns are not API.
"""

import importlib
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ._client import GatewayClient
    from ._epoch_file import EpochFile
    from ._internal.base.errors import CredentialsError, EnrollmentError, EpochEndedError, GatewayError
    from ._internal.base.model import (
        ClusterStart,
        Health,
        LeaderConflict,
        Leadership,
        Node,
        NodeList,
        NodeStatus,
        Registration,
        Revision,
        Stats,
    )
    from ._internal.credentials.credentials import NodeCredentials
    from ._internal.enrollment.enrollment import enroll
    from ._internal.session.session_events import SessionListener, SessionState
    from ._internal.watch.view import ClusterView
    from ._internal.watch.watch import ClusterWatch, WatchListener
    from ._member import ClusterMember
    from ._peer_tls import PeerTls
    from ._session import NodeSession

__all__ = [
    "ClusterMember",
    "ClusterStart",
    "ClusterView",
    "ClusterWatch",
    "CredentialsError",
    "EnrollmentError",
    "EpochEndedError",
    "EpochFile",
    "GatewayClient",
    "GatewayError",
    "Health",
    "LeaderConflict",
    "Leadership",
    "Node",
    "NodeCredentials",
    "NodeList",
    "NodeSession",
    "NodeStatus",
    "PeerTls",
    "Registration",
    "Revision",
    "SessionListener",
    "SessionState",
    "Stats",
    "WatchListener",
    "enroll",
]

# Import the public names only on first use. torchrun imports this package on every run, even if the job does not use
# Rollcall, and that import must not load grpc.
if not TYPE_CHECKING:
    _MODULES = (
        "_internal.credentials.credentials",
        "_internal.enrollment.enrollment",
        "_epoch_file",
        "_internal.base.errors",
        "_member",
        "_internal.base.model",
        "_peer_tls",
        "_session",
        "_internal.session.session_events",
        "_internal.watch.watch",
        "_client",
    )

    def __getattr__(name):
        if name not in __all__:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        modules = (importlib.import_module(f".{module}", __name__) for module in _MODULES)
        globals()[name] = next(getattr(module, name) for module in modules if hasattr(module, name))
        return globals()[name]

    def __dir__():
        return sorted({*globals(), *__all__})
