"""An adapter that implements the legacy Python client's interface with :class:`rollcall.GatewayClient`.

To migrate an existing node, change its import, and name a credentials directory with the argument ``credentials=DIR``
or the environment variable ``ROLLCALL_CREDENTIALS``. If ``ROLLCALL_JOIN_TOKEN`` is set, the node enrolls under its id
when it first registers. It then needs no directory, because each id has a default one under ``~/.rollcall``.

Method names, arguments and return values follow the legacy client. A failed request returns None or False instead of
raising, except in :meth:`GRPCGatewayClient.discover_cluster`.

``python -m rollcall.legacy`` provides the legacy command line. :class:`GRPCGatewayServer` starts a gateway for tests,
and supplies credentials to the clients that run in the same Python process.
"""

from ._client import GRPCGatewayClient
from ._discovery import GatewayDiscoveryInterface, GRPCGatewayDiscoveryMixin
from ._server import GRPCGatewayServer

__all__ = ["GRPCGatewayClient", "GRPCGatewayDiscoveryMixin", "GRPCGatewayServer", "GatewayDiscoveryInterface"]
