"""The legacy server class."""

from typing import Any

from rollcall.testing import Gateway


class GRPCGatewayServer(Gateway):
    """A :class:`rollcall.testing.Gateway` whose constructor takes the legacy server's arguments.

    The constructor also accepts the keyword arguments of :class:`rollcall.testing.Gateway`. ``max_workers`` has no
    effect, because the gateway sizes its own thread pools.
    """

    def __init__(self, host: str = "localhost", port: int = 8090, max_workers: int = 10, **options: Any) -> None:
        super().__init__(host=host, port=port, **options)
        self.max_workers = max_workers

    @property
    def is_running(self) -> bool:
        """Whether the gateway has been started, and has neither been stopped nor exited."""
        return self._cleanup is not None and not self._exited.is_set()

    def start(self) -> None:
        """Like :meth:`rollcall.testing.Gateway.start`, but does nothing if the gateway is running."""
        if not self.is_running:
            self.stop()  # This releases the files of a gateway that has exited by itself.
            super().start()

    def wait_for_termination(self) -> None:
        """Blocks while the gateway is running. Another thread or a signal handler may call :meth:`stop`."""
        self._exited.wait()
