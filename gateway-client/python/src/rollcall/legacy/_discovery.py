"""The legacy client's mixin, which adds gateway discovery to a node class."""

from typing import Any, Callable, Dict, List, Optional

from ._client import FAILURES, GRPCGatewayClient, cluster_info_of, result_of


class GatewayDiscoveryInterface:
    """The methods that :class:`GRPCGatewayDiscoveryMixin` adds to a node class."""

    def initialize_gateway_discovery(self, *args: Any, **kwargs: Any) -> bool:
        raise NotImplementedError

    def register_with_gateway(self, *args: Any, **kwargs: Any) -> bool:
        raise NotImplementedError

    def get_cluster_nodes(self) -> List[Dict[str, Any]]:
        raise NotImplementedError

    def get_cluster_leader(self) -> Optional[Dict[str, Any]]:
        raise NotImplementedError

    def is_bootstrap_node(self) -> bool:
        raise NotImplementedError

    def update_gateway_leader(self, leader_id: int) -> bool:
        raise NotImplementedError

    def get_discovery_info(self) -> Dict[str, Any]:
        raise NotImplementedError

    def shutdown_gateway_discovery(self) -> None:
        raise NotImplementedError


class GRPCGatewayDiscoveryMixin(GatewayDiscoveryInterface):
    """A mixin that lets a node class register with the gateway and discover other nodes.

    ``get_cluster_nodes`` omits this node. During an outage, the methods return an empty list, None or False.
    ``initialize_gateway_discovery`` returns False after any error, even if a cluster exists, so create a cluster only
    if ``is_bootstrap_node`` returns True. Under the policy ``when-empty``, each new cluster needs a new instance.
    """

    # These defaults are class attributes, because a node class does not have to call the mixin's constructor.
    gateway_client: Optional[GRPCGatewayClient] = None
    discovery_info: Optional[Dict[str, Any]] = None
    _last_gateway_client: Optional[GRPCGatewayClient] = None
    _is_discovery_pending = False

    def initialize_gateway_discovery(
        self,
        gateway_host: str,
        gateway_port: int,
        node_id: int,
        ip_address: str,
        port: int,
        capabilities: List[str],
        metadata: Optional[Dict[str, Any]] = None,
        on_registration_success: Optional[Callable[[Any], None]] = None,
        on_registration_failure: Optional[Callable[[str], None]] = None,
        credentials: Optional[str] = None,
    ) -> bool:
        # Under when-empty, reuse the client from the previous call. If the node is still waiting for a cluster, a new
        # client would restart that wait. If the node is already a member, a new client would not know that, and would
        # request a new epoch (B4).
        client = self._last_gateway_client
        if (
            client is None
            or client._join is None
            or (client.gateway_host, client.gateway_port, client.node_id, client._credentials)
            != (gateway_host, gateway_port, node_id, credentials)
        ):
            if self.gateway_client is not None:
                self.gateway_client.shutdown()
            client = self._last_gateway_client = GRPCGatewayClient(gateway_host, gateway_port, credentials=credentials)
        elif not client._is_waiting:
            # End the session, so that the registration below starts a new one. In the old session, the reply would tell
            # a bootstrap node to create the cluster again.
            client.stop_heartbeat()
        self._is_discovery_pending = client._joined is None
        client.on_registration_success = on_registration_success
        client.on_registration_failure = on_registration_failure
        self.gateway_client = client
        try:
            is_bootstrap, cluster_info = client.discover_cluster(node_id, ip_address, port, capabilities, metadata)
        except FAILURES as e:
            self.discovery_info = {
                "is_bootstrap": False,
                "cluster_info": {"nodes": [], "leader": None},
                "gateway_available": False,
                "error": str(e),
            }
            return False
        self.discovery_info = {"is_bootstrap": is_bootstrap, "cluster_info": cluster_info, "gateway_available": True}
        self._is_discovery_pending = client._is_waiting
        return True

    def _refresh_discovery_info(self) -> None:
        """Updates ``discovery_info`` if the node has joined after ``initialize_gateway_discovery`` returned."""
        joined = self.gateway_client._joined if self.gateway_client else None
        if self._is_discovery_pending and joined is not None:
            self._is_discovery_pending = False
            info = cluster_info_of(result_of(joined))
            self.discovery_info = {"is_bootstrap": joined.is_bootstrap, "cluster_info": info, "gateway_available": True}

    def register_with_gateway(
        self,
        node_id: int,
        ip_address: str,
        port: int,
        capabilities: List[str],
        metadata: Optional[Dict[str, Any]] = None,
    ) -> bool:
        if self.gateway_client is None:
            return False
        result = self.gateway_client.register_node(node_id, ip_address, port, capabilities, metadata)
        self._refresh_discovery_info()
        return result is not None

    def get_cluster_nodes(self) -> List[Dict[str, Any]]:
        return (self.gateway_client and self.gateway_client.get_nodes()) or []

    def get_cluster_leader(self) -> Optional[Dict[str, Any]]:
        return self.gateway_client.get_leader() if self.gateway_client else None

    def is_bootstrap_node(self) -> bool:
        if self.gateway_client is not None:
            self.gateway_client._poll_join(is_bootstrap=True)
        self._refresh_discovery_info()
        return bool(self.discovery_info and self.discovery_info["is_bootstrap"])

    def update_gateway_leader(self, leader_id: int) -> bool:
        return self.gateway_client is not None and self.gateway_client.update_leader(leader_id)

    def get_discovery_info(self) -> Dict[str, Any]:
        self._refresh_discovery_info()
        return self.discovery_info or {}

    def shutdown_gateway_discovery(self) -> None:
        client, self.gateway_client = self.gateway_client, None
        self.discovery_info = None
        if client is not None:
            client.shutdown()
