"""The exceptions that the client raises. Their messages never contain a credential."""

from pathlib import Path
from typing import Any, Dict, List, Optional, Tuple

import grpc
from google.protobuf.message import DecodeError

from rollcall._internal.base.input_text import UNPRINTABLE
from rollcall.v1 import refusal_pb2

CLOCK_SKEW = "clock_skew"
REVOKED = "certificate_revoked"
# If a renewal is refused with one of these reasons, the gateway will never accept the node's key again.
LOCKED_OUT = ("identity_revoked", "key_replaced")
_TRANSIENT = {"UNAVAILABLE", "DEADLINE_EXCEEDED", "RESOURCE_EXHAUSTED", "ABORTED"}
# An error with one of these status codes is permanent, unless it is marked as transient. A permanent error persists
# until someone corrects the credentials, the address or the gateway's configuration. For example, UNAVAILABLE is
# permanent if the cause is an untrusted certificate.
_PERMANENT = {"UNAUTHENTICATED", "PERMISSION_DENIED", "INVALID_ARGUMENT", "UNIMPLEMENTED", "UNAVAILABLE"}
_MAX_RETRY_SECONDS = 86_400.0
_DETAILS = "grpc-status-details-bin"
_PUSHBACK = "grpc-retry-pushback-ms"


class CredentialsError(Exception):
    """A credential file or a join token cannot be used. The message names the problem, and the file if there is one."""


class EnrollmentError(CredentialsError):
    """An enrollment or a renewal has failed.

    ``reason`` is an error code of the enrollment protocol, such as ``join_token_expired`` or ``clock_skew``, or a cause
    that the client detects: ``unreachable``, ``wrong_port``, ``untrusted_server``, ``wrong_host_name``,
    ``invalid_reply``, ``directory_in_use`` or ``directory_unwritable``. ``is_transient`` is true if a retry may
    succeed, because the gateways were unavailable or overloaded, or a clock is wrong.
    """

    def __init__(self, message: str, reason: str, *, is_transient: bool = False) -> None:
        super().__init__(_printable(message))
        self.reason = reason
        self.is_transient = is_transient

    def __reduce__(self) -> Tuple[Any, ...]:
        return type(self), (str(self), self.reason), vars(self)


class GatewayError(Exception):
    """The gateway refused a call or was unreachable.

    ``code`` is the name of the gRPC status code. ``reason`` is the machine-readable reason from
    ``google.rpc.ErrorInfo``, such as ``TOKEN_EXPIRED``. ``retry_after`` is the retry delay in seconds that the gateway
    requested. ``reason`` and ``retry_after`` are None if the gateway did not send them. If the gateway refused the
    connection because the certificate or the enrolled identity is revoked, ``reason`` is ``certificate_revoked``.
    ``is_transient`` is true if the same call may succeed later without a change of credentials, addresses or
    permissions.
    """

    def __init__(
        self,
        message: str,
        code: str,
        *,
        reason: Optional[str] = None,
        retry_after: Optional[float] = None,
        is_transient: Optional[bool] = None,
    ) -> None:
        super().__init__(_printable(message))
        self.code = code
        self.reason = reason
        self.retry_after = retry_after
        self.is_transient = code in _TRANSIENT if is_transient is None else is_transient

    def __reduce__(self) -> Tuple[Any, ...]:
        # Tell pickle to pass the code to the constructor too. By default, it would pass only the message, and
        # unpickling would fail.
        return type(self), (str(self), self.code), vars(self)

    @property
    def _needs_intervention(self) -> bool:
        """Whether retrying is pointless until the credentials, the address or the gateway's setup are corrected."""
        return not self.is_transient and (self.code in _PERMANENT or self.reason in ("EPOCH_UNKNOWN", "RUN_CONFLICT"))

    @classmethod
    def _of(cls, error: grpc.RpcError, target: str, token: Path) -> "GatewayError":
        """Converts a gRPC error into a GatewayError.

        ``target`` is the address that was called, and ``token`` is the path of the token file.
        """
        code = error.code().name
        text = next(iter((error.details() or "").splitlines()), "")
        reason = _reason(error)
        label = f"{code} ({reason})" if reason else code
        token_hint = f" (token file: {token})" if (reason or "").startswith("TOKEN_") else ""
        message = f"gateway {target}: {label}{': ' if text else ''}{text}{token_hint}"
        return cls(message, code, reason=reason, retry_after=_retry_after(error))


class EpochEndedError(Exception):
    """The cluster that a node has created or joined is no longer the namespace's cluster (B3, B5, B7).

    The application must leave that cluster. If ``has_been_ready`` is true, the node's storage may hold data that exists
    nowhere else, and must never be deleted automatically. Otherwise the node has never served in ``epoch``, and may
    discard its storage.
    """

    def __init__(self, node_id: int, epoch: int, has_been_ready: bool) -> None:
        super().__init__(node_id, epoch, has_been_ready)  # Unpickling passes these arguments to the constructor.
        self.node_id = node_id
        self.epoch = epoch
        self.has_been_ready = has_been_ready

    def __str__(self) -> str:
        remedy = (
            "stop the node, and delete its storage only if the namespace was reset on purpose"
            if self.has_been_ready
            else "discard what the node has created for that epoch, and start again"
        )
        return f"node {self.node_id} belongs to the cluster of epoch {self.epoch}, which has ended; {remedy}"


def _printable(message: str) -> str:
    """Escapes control characters, because a message can quote an untrusted server and may reach a terminal."""
    return UNPRINTABLE.sub(lambda match: ascii(match[0])[1:-1], message)


def clock_error(message: str) -> EnrollmentError:
    """Returns the error for a wrong clock. It is transient, because a machine may not have set its clock yet."""
    return EnrollmentError(message, CLOCK_SKEW, is_transient=True)


def cause_of(error: Optional[Exception]) -> str:
    """Returns a key that is equal for repetitions of the same failure.

    The key is normally the error's message. All clock errors share one key, because their messages contain a time that
    differs with each repetition.
    """
    return CLOCK_SKEW if getattr(error, "reason", None) == CLOCK_SKEW else str(error)


def combine_failures(failures: List[GatewayError]) -> GatewayError:
    """Combines the errors from all addresses into one error that has all their messages.

    The code, reason and other attributes are copied from a single error. A revocation is chosen first, then a transient
    error, and then the error with the longest retry delay. If several remain, a timeout is chosen, so that the caller
    knows that its write may have been applied.
    """
    if len(failures) == 1:
        return failures[0]
    revoked = next((e for e in failures if e.reason == REVOKED), None)  # A revocation holds at every gateway.
    best = revoked or max(
        reversed(failures), key=lambda e: (e.is_transient, e.retry_after or 0.0, e.code == "DEADLINE_EXCEEDED")
    )
    message = "; ".join(dict.fromkeys(str(failure) for failure in failures))
    return GatewayError(
        message, best.code, reason=best.reason, retry_after=best.retry_after, is_transient=best.is_transient
    )


def _trailers(error: grpc.RpcError) -> Dict[str, Any]:
    return {key: value for key, value in error.trailing_metadata() or ()}


def _retry_after(error: grpc.RpcError) -> Optional[float]:
    try:
        millis = int(_trailers(error)[_PUSHBACK])
    except (KeyError, ValueError):
        return None
    return None if millis < 0 else min(_MAX_RETRY_SECONDS, millis / 1000)


def _reason(error: grpc.RpcError) -> Optional[str]:
    details = _trailers(error).get(_DETAILS)
    if not isinstance(details, bytes):
        return None
    try:
        for detail in refusal_pb2.Status.FromString(details).details:
            if detail.type_url.endswith("/google.rpc.ErrorInfo"):
                return refusal_pb2.ErrorInfo.FromString(detail.value).reason or None
    except (DecodeError, ValueError):  # Ignore malformed details. The code and message suffice.
        return None
    return None
