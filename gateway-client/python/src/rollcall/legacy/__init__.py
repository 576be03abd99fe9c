"""An adapter that implements the legacy Python client's interface by calling :class:`rollcall.GatewayClient`.

To migrate an existing node, change its import and supply credentials, with the argument ``credentials=DIR`` or the
environment variable ``ROLLCALL_CREDENTIALS``. With ``ROLLCALL_JOIN_TOKEN``, the first registration enrolls the
variable's directory with the node's id.

Method names, arguments and return values follow the legacy client. A failed request returns None or False instead of
raising, except in :meth:`GRPCGatewayClient.discover_cluster`.
``python -m rollcall.legacy`` provides the legacy command line. :class:`GRPCGatewayServer` starts a gateway for tests,
and supplies the credentials of the clients in its process.
"""

from ._client import GRPCGatewayClient
from ._discovery import GatewayDiscoveryInterface, GRPCGatewayDiscoveryMixin
from ._server import GRPCGatewayServer

__all__ = ["GRPCGatewayClient", "GRPCGatewayDiscoveryMixin", "GRPCGatewayServer", "GatewayDiscoveryInterface"]
