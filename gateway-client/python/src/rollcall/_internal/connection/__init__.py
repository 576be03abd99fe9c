"""Connections to the gateways, and the calls on them, with failover and the diagnosis of failures."""
