"""The legacy server class."""

from typing import Any

from ..testing import Gateway


class GRPCGatewayServer(Gateway):
    """A :class:`rollcall.testing.Gateway` with the legacy arguments, which also accepts that class's keyword arguments.

    ``max_workers`` has no effect, because the gateway sizes its own thread pools.
    """

    def __init__(self, host: str = "localhost", port: int = 8090, max_workers: int = 10, **options: Any) -> None:
        super().__init__(host, port, **options)
        self.max_workers = max_workers
