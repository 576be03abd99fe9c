"""The client's implementation, which is not API. The Java client's package ``internal`` has the same six packages."""
