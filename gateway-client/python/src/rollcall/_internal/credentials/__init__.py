"""Reads and reloads credential files, for connections to the gateway and between nodes."""
