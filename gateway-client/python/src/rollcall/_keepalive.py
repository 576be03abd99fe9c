"""Configures the HTTP/2 pings with which grpcio detects a connection that has died without a TCP reset."""

from typing import Dict, Sequence, Tuple


def keepalive_options(interval: int, timeout: int, overrides: Sequence[Tuple[str, object]] = ()) -> Dict[str, object]:
    """Returns the options of a channel or server, merged with the application's. Both times are in seconds."""
    options: Dict[str, object] = {
        "grpc.keepalive_time_ms": interval * 1000,
        "grpc.keepalive_timeout_ms": timeout * 1000,
        # By default, gRPC stops after two pings unless it sends data in between, which a waiting call does not.
        "grpc.http2.max_pings_without_data": 0,
        **dict(overrides),
    }
    # Set the timeout for the ping's reply too. grpcio 1.83 applies the keepalive timeout only to TCP's acknowledgments,
    # which keep arriving from a proxy or from the kernel of a frozen process.
    options.setdefault("grpc.http2.ping_timeout_ms", options["grpc.keepalive_timeout_ms"])
    return options
