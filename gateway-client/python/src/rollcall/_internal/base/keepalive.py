"""Configures the HTTP/2 pings with which grpcio detects a connection that has died without a TCP reset."""

from typing import Dict, Sequence, Tuple


def keepalive_options(interval: int, timeout: int, overrides: Sequence[Tuple[str, object]] = ()) -> Dict[str, object]:
    """Returns the gRPC keepalive options for a channel or server, merged with ``overrides``.

    ``interval`` is the time between pings, and ``timeout`` is the time to wait for a ping's reply, both in seconds.
    """
    options: Dict[str, object] = {
        "grpc.keepalive_time_ms": interval * 1000,
        "grpc.keepalive_timeout_ms": timeout * 1000,
        # Allow any number of pings. By default, gRPC stops pinging after two pings unless it sends data in between, and
        # a call that is only waiting for a response sends none.
        "grpc.http2.max_pings_without_data": 0,
        **dict(overrides),
    }
    # Set the timeout for the ping's reply too. In grpcio 1.83, the keepalive timeout expires only if TCP
    # acknowledgments stop arriving. That does not detect a frozen peer, because its kernel, or a proxy in between,
    # still sends them.
    options.setdefault("grpc.http2.ping_timeout_ms", options["grpc.keepalive_timeout_ms"])
    return options
