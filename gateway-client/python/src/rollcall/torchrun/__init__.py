"""The rendezvous backend of ``torchrun --rdzv-backend rollcall``.

torchrun imports every installed backend on every run, so this module must not import grpc until the backend is used.
This module is not API. Only torchrun calls its functions.
"""

from typing import TYPE_CHECKING, Callable

if TYPE_CHECKING:
    from torch.distributed.elastic.rendezvous import RendezvousHandler, RendezvousParameters


def create_handler(parameters: "RendezvousParameters") -> "RendezvousHandler":
    """Creates the handler of one agent, and registers the agent with the gateway."""
    from ._handler import RollcallHandler

    return RollcallHandler(parameters)


def handler_creator() -> "Callable[[RendezvousParameters], RendezvousHandler]":
    """The entry point in the group ``torchrun.handlers``."""
    return create_handler
