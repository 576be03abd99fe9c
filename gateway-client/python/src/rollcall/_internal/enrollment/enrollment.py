"""Obtains credentials from a gateway: with a join token at first, and with the enrolled key afterwards."""

import dataclasses
import logging
import os
import re
import socket
import threading
import time
from pathlib import Path
from typing import Any, Collection, Dict, List, Optional, Sequence, Tuple, Union

from rollcall._internal.base import arguments
from rollcall._internal.base.errors import CredentialsError, EnrollmentError
from rollcall._internal.base.hosts import address, is_loopback, join_address
from rollcall._internal.concurrent.backoff import backoff, jitter
from rollcall._internal.connection.https import Deadline
from rollcall._internal.credentials.credentials import NodeCredentials, read_ca_certificates, read_certificates
from rollcall._internal.credentials.enrollment_state import EnrollmentState
from rollcall._internal.credentials.files import read_token

from . import node_key
from .enrolled_directory import EnrolledDirectory
from .enrollment_port import EnrollmentPort, pinned_ca
from .issued import Issued
from .join_token import JoinToken

_log = logging.getLogger("rollcall")
MAX_REQUEST_TIMEOUT = 10.0
_MAX_BACKOFF = 5.0
# The maximum number of attempts with which enroll() checks that the key of an already enrolled directory still works.
# Retrying helps because a load balancer may select another gateway. The number is small because each retry delays the
# node's start while all gateways are down.
_MAX_VERIFY_ATTEMPTS = 3
_POD_TOKEN_REFUSED = "kubernetes_token_refused"
# For how many seconds a pod retries a token that is refused or empty. After its cluster has rotated the signing key,
# the gateway needs up to ten seconds to fetch the new one, and refuses the token like any other that it cannot verify.
_POD_TOKEN_RETRY_TIME = 20.0
_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,252}")
# If a renewal is refused with one of these reasons, the directory enrolls again with the join token. A server that
# impersonates the gateway cannot obtain the token that way, because renewals go only to a verified gateway.
_NEEDS_TOKEN = ("not_enrolled", "key_expired")
# The failures that concern one address, so that another address may succeed.
_ADDRESS_FAULTS = ("unreachable", "wrong_port", "untrusted_server", "wrong_host_name", "invalid_reply")
# The explanation to show for each reason with which the gateway can refuse to enroll a specific node ID. It replaces
# the gateway's own message, whose advice is meant for a directory that has been enrolled before.
_REFUSED_IDS = {"key_in_use": "the join token does not permit that ID", "identity_in_use": "another key has that ID"}


@dataclasses.dataclass(frozen=True)
class EnrollmentOptions:
    """The options of an enrollment. See :func:`enroll` for the first three."""

    pod_token: Optional[str] = None
    name: Optional[str] = None
    replace: bool = False
    node_id: Optional[int] = None
    """The ID to request if the directory is not enrolled yet (E1), or None to accept any."""
    ephemeral: Optional[bool] = None
    """True for a temporary directory, False for a member with a disk (E6), and None if the join token decides."""

    @property
    def accepts_any_id(self) -> bool:
        """Whether the program works with any node ID, even with another than in its previous run."""
        return self.node_id is None and self.ephemeral is not False


def enroll(
    join_token: str,
    directory: Union[str, Path],
    *,
    kubernetes_token_file: Optional[Union[str, Path]] = None,
    timeout: float = 30.0,
    machine_name: Optional[str] = None,
    replace: bool = False,
) -> NodeCredentials:
    """Enrolls this node into a directory, and returns credentials that a :class:`GatewayClient` renews automatically.

    An application can pass the same token at every start. Once the directory is enrolled, the token is used again only
    if the gateway no longer knows the node's key, or the key has expired. The node keeps its key and its identity in
    that case. The gateway refuses this second enrollment if the key or the identity was revoked, or if the key was
    replaced. If another machine has enrolled with the same identity in the meantime, the node regains it only with a
    token that was created for exactly that identity. An ephemeral node gets another ID instead.

    If the directory is enrolled and no gateway is reachable, this function logs a warning and returns the existing
    credentials. If the token is for a gateway with a different CA, as after a reinstallation, the existing credentials
    are replaced only if ``replace`` is true, or if the node is ephemeral.

    ``machine_name`` defaults to the host name. Several processes may enroll one directory concurrently.
    A pod passes the namespace's join token for Kubernetes, and the path of its service account token.

    Transient failures are retried for up to ``timeout`` seconds. Raises EnrollmentError if a request fails or the
    directory cannot be enrolled, and CredentialsError if the token is damaged or a file cannot be read. A failure
    changes no existing file, and the call can be repeated.

    A wrong clock counts as a transient failure. If a machine synchronizes its clock only long after it boots, pass
    ``timeout=math.inf`` to this function and to :meth:`GatewayClient.register`.
    """
    directory, timeout = arguments.path("directory", directory), arguments.seconds("timeout", timeout)
    if kubernetes_token_file is not None:
        arguments.path("kubernetes_token_file", kubernetes_token_file)
    if machine_name is not None and not _NAME.fullmatch(arguments.instance("machine_name", machine_name, str)):
        raise ValueError(
            "invalid name (expected: 1 to 253 letters, digits, dots, underscores and hyphens, starting with a letter or"
            " digit)"
        )
    arguments.instance("replace", replace, bool)
    token = JoinToken.parse(arguments.instance("join_token", join_token, str))
    if token.secret is None and kubernetes_token_file is None:
        raise CredentialsError(
            "the join token has no secret: either it is incomplete, or it is for Kubernetes pods and needs the argument"
            " kubernetes_token_file"
        )
    if token.secret is not None and kubernetes_token_file is not None:
        raise CredentialsError("kubernetes_token_file needs the namespace's join token for pods, which has no secret")
    pod_token = None if kubernetes_token_file is None else os.path.abspath(kubernetes_token_file)
    return enroll_directory(directory, token, EnrollmentOptions(pod_token, machine_name, replace), timeout)


def enroll_directory(path: Path, token: JoinToken, options: EnrollmentOptions, timeout: float) -> NodeCredentials:
    """Implements :func:`enroll`, with arguments that have been checked."""
    directory = EnrolledDirectory(path.absolute())
    issued = directory.current()
    if issued is None:
        _enroll_new(directory, token, options, timeout)
    else:
        # Nothing depends on the ID of an ephemeral node. It may therefore start over by itself if it was away for so
        # long that another machine has its ID, or that the gateway has another CA.
        may_start_over = options.accepts_any_id and _is_ephemeral(issued)
        if _needs_token(directory, issued, token, options, may_start_over, timeout):
            _use_token(directory, token, options, EnrollmentState.read(issued).identity, may_start_over, timeout)
    return NodeCredentials.from_directory(directory.path)


def _enroll_new(directory: EnrolledDirectory, token: JoinToken, options: EnrollmentOptions, timeout: float) -> None:
    node_id = options.node_id
    try:
        _use_token(directory, token, options, "" if node_id is None else f"node/{node_id}", False, timeout)
    except EnrollmentError as e:
        if node_id is None or e.reason not in _REFUSED_IDS:
            raise
        raise EnrollmentError(
            f"cannot enroll as node {node_id}, because {_REFUSED_IDS[e.reason]}; use another node ID, or a token from"
            f" 'rollcall join-token create {token.namespace} --node-id {node_id}', which locks out any previous holder",
            e.reason,
        ) from e


def _is_ephemeral(issued: Path) -> bool:
    try:
        return read_certificates(issued / "cert.pem")[0].is_ephemeral
    except CredentialsError:
        return False  # The certificate is damaged, so the node may have to keep its ID.


def require_gateway(token: JoinToken, timeout: float) -> None:
    """Raises EnrollmentError unless a gateway at one of the token's addresses has the CA that the token pins.

    The token's secret is not sent, so the check does not use up the token.
    """
    failures = []
    for target in token.addresses:
        try:
            EnrollmentPort(target, Deadline(_share(timeout, token.addresses), threading.Event())).fetch_ca(token.pin)
            return
        except EnrollmentError as e:
            failures.append(e)
    raise _combine(failures)


def _needs_token(
    directory: EnrolledDirectory,
    issued: Path,
    token: JoinToken,
    options: EnrollmentOptions,
    may_start_over: bool,
    timeout: float,
) -> bool:
    """Returns whether a directory that is already enrolled must enroll again with the join token.

    Raises EnrollmentError if the gateway refuses a renewal and the token cannot help, or if the token is for another
    namespace or gateway.
    """
    state = EnrollmentState.read(issued)
    enrolled = f"{directory.path} is enrolled as {state.identity} of namespace {state.namespace}"
    # Refuse to move the directory to another namespace. It would keep its key, and the new namespace would accept that
    # key even if the old namespace has revoked it.
    if state.namespace != token.namespace:
        raise EnrollmentError(
            f"{enrolled}, but the join token is for {token.namespace}; choose an empty directory", "directory_in_use"
        )
    if _is_for_another_gateway(token, directory, state, options.replace, timeout):
        if options.replace or may_start_over:
            return True
        raise EnrollmentError(
            f"{enrolled}, but the join token is for a gateway with another CA, as after a reinstallation; to replace"
            " the credentials, pass replace=True or run 'rollcall enroll --replace' with this token",
            "directory_in_use",
        )
    if options.pod_token and state.kubernetes_token_file:  # The pod may now mount its token elsewhere.
        state = dataclasses.replace(state, kubernetes_token_file=options.pod_token)
    try:
        renewed = _verify(directory, state, token.addresses, timeout)
    except EnrollmentError as e:
        if e.is_transient:
            _log.warning("Cannot verify that %s can still renew: %s", directory.path, e)
            return False
        if e.reason not in _NEEDS_TOKEN:
            raise
        _log.info("Enrolling %s again, because its renewal was refused (%s)", directory.path, e.reason)
        return True
    if directory.is_writable() and (directory.damage() or renewed.supersedes(directory.require_current())):
        directory.install(renewed.files, renewed.state, renewed.revocations)
    elif directory.is_writable() and renewed.revocations is not None:
        directory.store_revocations(renewed.revocations)
    return False


def _verify(directory: EnrolledDirectory, state: EnrollmentState, fallbacks: Sequence[str], timeout: float) -> Issued:
    """Checks that the gateway still accepts the directory's key, by requesting a renewal. Returns the new credentials.

    Transient failures are retried, but in total for no longer than the timeout of a single request.
    """
    start = time.monotonic()
    limit = min(timeout, MAX_REQUEST_TIMEOUT)
    remaining = timeout
    failures = 0
    while True:
        try:
            share = _share(remaining, {*state.enroll_addresses, *fallbacks})
            return _request(directory, state, None, share, threading.Event(), fallbacks=fallbacks)
        except EnrollmentError as e:
            delay = backoff(failures, _MAX_BACKOFF)
            failures += 1
            retry_at = time.monotonic() - start + delay
            remaining = limit - retry_at
            may_recover = e.is_transient and failures < _MAX_VERIFY_ATTEMPTS and remaining > 0
            if not may_recover and not _retries_pod_token(e, retry_at, timeout):
                raise
            time.sleep(delay)


def _retries_pod_token(failure: EnrollmentError, retry_at: float, timeout: float) -> bool:
    """Returns whether a pod's token is worth another attempt, ``retry_at`` seconds after the first one."""
    return failure.reason == _POD_TOKEN_REFUSED and retry_at < min(timeout, _POD_TOKEN_RETRY_TIME)


def _is_for_another_gateway(
    token: JoinToken, directory: EnrolledDirectory, state: EnrollmentState, replace: bool, timeout: float
) -> bool:
    """Returns whether the token is from another gateway than the one that enrolled the directory.

    That happens after the gateway is reinstalled. A token contains the fingerprint of the gateway's CA. A fingerprint
    that the directory does not know is not proof of another gateway, because the token may simply predate a CA
    rotation, and an old token must not prevent the node from restarting. This function therefore also checks that a
    gateway with the token's CA responds at the token's addresses.
    """
    is_own_token = token.id is not None and token.id == state.join_token_id
    if is_own_token or pinned_ca(read_certificates(directory.gateway_ca()), token.pin):
        return False
    try:
        require_gateway(token, timeout)
        return True
    except EnrollmentError as e:
        _log.info("The join token leads to no gateway: %s", e)
        return replace


def _share(timeout: float, addresses: Collection[str]) -> float:
    return min(MAX_REQUEST_TIMEOUT, max(1.0, timeout / len(addresses)))


def _use_token(
    directory: EnrolledDirectory,
    token: JoinToken,
    options: EnrollmentOptions,
    identity: str,
    accepts_any_id: bool,
    timeout: float,
) -> None:
    """Enrolls with the join token, and retries until the timeout.

    ``identity`` is the identity that the gateway must assign, or empty to accept any. With ``accepts_any_id``, the
    gateway assigns another ID if the node has lost that identity.

    If the directory already has a key, the request uses that key instead of a new one. A request that is repeated after
    a crash thus enrolls the same key. And because the key file does not change, a single rename can switch the
    directory from old credentials to the new ones.
    """
    directory.prepare(node_key.generate_key)
    required = "" if accepts_any_id else identity
    state = EnrollmentState(token.namespace, required, (), token.addresses, 0, token.id, options.pod_token)
    name = options.name or socket.gethostname()
    wishes = {"identity": identity or None, "any_id": accepts_any_id or None, "ephemeral": options.ephemeral}
    claim = {key: value for key, value in wishes.items() if value is not None}
    start = time.monotonic()
    failures = 0
    pinned_cas: Dict[str, str] = {}
    while True:
        try:
            share = _share(start + timeout - time.monotonic(), token.addresses)
            issued = _request(
                directory, state, token, share, threading.Event(), name=name, claim=claim, pinned_cas=pinned_cas
            )
            break
        except EnrollmentError as e:
            delay = backoff(failures, _MAX_BACKOFF)
            retry_at = time.monotonic() - start + delay
            if not (e.is_transient and retry_at < timeout) and not _retries_pod_token(e, retry_at, timeout):
                raise
            _log.log(logging.INFO if failures else logging.WARNING, "Cannot enroll; retrying in %.1f s: %s", delay, e)
            time.sleep(delay)
            failures += 1
        if not identity and (current := directory.current()):
            if EnrollmentState.read(current).join_token_id == token.id:
                return  # Another process has enrolled the directory in the meantime.
    directory.install(issued.files, issued.state, issued.revocations)
    _log.info("Enrolled as %s in namespace %s", issued.state.identity, token.namespace)


def renew(directory: EnrolledDirectory, state: EnrollmentState, timeout: float, canceled: threading.Event) -> None:
    """Renews the credentials, with ``timeout`` seconds for each address. Raises CredentialsError."""
    issued = _request(directory, state, None, timeout, canceled)
    directory.install(issued.files, issued.state, issued.revocations)


def with_renewal_addresses(state: EnrollmentState, given: Sequence[str], targets: Sequence[str]) -> EnrollmentState:
    """Returns a copy of the state with all enrollment addresses that a renewal should try.

    These are the ``given`` addresses, or the addresses in ``state`` if none are given. In case those no longer exist,
    the result also has an address for each of the client's gRPC ``targets``, which consists of the target's host and
    the enrollment port.
    """
    port = address(state.enroll_addresses[0])[1]
    addresses = {*(given or state.enroll_addresses), *(join_address(address(each)[0], port) for each in targets)}
    return dataclasses.replace(state, enroll_addresses=tuple(addresses))


def repair(directory: EnrolledDirectory, targets: Sequence[str], timeout: float) -> None:
    """Renews a damaged directory. Raises CredentialsError if that fails and the present files cannot be used."""
    damage = directory.damage() if directory.is_writable() else None
    if damage is None:
        return
    _log.warning("Repairing %s: %s", directory.path, damage.description)
    state = with_renewal_addresses(EnrollmentState.read(directory.require_current()), (), targets)
    try:
        renew(directory, state, _share(timeout, state.enroll_addresses), threading.Event())
    except EnrollmentError as e:
        damage = directory.damage()  # Another process may have repaired the directory.
        if damage and not damage.is_usable:
            raise
        _log.warning("Cannot repair %s yet; using the present credentials: %s", directory.path, e)


def _request(
    directory: EnrolledDirectory,
    state: EnrollmentState,
    token: Optional[JoinToken],
    request_timeout: float,
    canceled: threading.Event,
    *,
    fallbacks: Sequence[str] = (),
    name: str = "",
    claim: Optional[Dict[str, Any]] = None,
    pinned_cas: Optional[Dict[str, str]] = None,
) -> Issued:
    """Requests credentials from one address after another, and returns the first that are issued.

    ``token`` is None for a renewal. Otherwise, ``claim`` has the fields that describe the identity that the node needs.

    The addresses in ``state`` are tried in random order, which spreads the load. The
    ``fallbacks`` are tried last.

    An enrollment with a token first downloads the gateway's CA, and ``pinned_cas`` caches that CA between attempts.
    Without the cache, each attempt would open two connections: one for the download, and one for the request. A
    round-robin load balancer with two gateways would then send every request to the same gateway, even if that one
    keeps failing.

    The cache has a separate entry for each address. The token verifies only the CA's public key, so a server could
    alter the rest of the certificate. One server's copy must therefore not be used for other addresses.
    """
    pinned_cas = {} if pinned_cas is None else pinned_cas
    key = directory.signing_key()
    proof, secret = _proof(state, token, claim or {})
    if token is None:
        # Tell the gateway which version of its addresses and CAs this directory holds. The gateway cannot infer that
        # from its earlier replies, because the client may not have written them to the directory.
        proof["installed_version"] = state.version
    elif _NAME.fullmatch(name):  # An unusual host name must not prevent the enrollment.
        proof["name"] = name
    failures: List[EnrollmentError] = []
    ca = None  # With a token, it stays None unless an address leads to the token's gateway.
    for target in dict.fromkeys([*jitter.sample(state.enroll_addresses, len(state.enroll_addresses)), *fallbacks]):
        port = EnrollmentPort(target, Deadline(request_timeout, canceled))
        try:
            if token is None:
                ca = read_ca_certificates(directory.gateway_ca())
                ca_description = f"a CA in {directory.path / 'ca.pem'}"
            else:
                ca = pinned_cas[target] = pinned_cas.get(target) or port.fetch_ca(token.pin)
                ca_description = "the CA that matches the join token's pin"
            claims = {"aud": "rollcall-enrollment", "namespace": state.namespace, "iat": int(time.time()), **proof}
            reply = port.post(key.sign(claims, typ="rollcall-enroll+jwt", jwk=key.jwk), ca, ca_description, secret)
            return Issued.parse(reply, target, key.public_key_info, state)
        except EnrollmentError as e:
            if e.reason not in _ADDRESS_FAULTS and not e.is_transient:
                raise  # Every gateway would refuse this request.
            failures.append(e)
    failure = _combine(failures)
    if token is not None and failure.reason == "untrusted_server":
        # A token pins the CA that the gateway had when the token was created, so it stops working after a rotation.
        # That mainly affects the token for pods, which is kept for years.
        command = "join-token create" if token.secret else "namespace show"
        failure = EnrollmentError(
            "the join token cannot verify the gateway. If the gateway's CA has been rotated, use the new token from"
            f" 'rollcall {command} {token.namespace}'. Otherwise: {failure}",
            failure.reason,
            is_transient=failure.is_transient,
        )
    if (
        token is not None
        and ca is None
        and failure.reason in _ADDRESS_FAULTS
        and all(map(is_loopback, token.addresses))
    ):
        # Preserve is_transient, so that the caller still retries. The loopback addresses may be correct, if the gateway
        # runs on this machine and is still starting.
        raise EnrollmentError(
            "the join token has only loopback addresses, so it works only on the gateway's machine. For another"
            " machine, add the gateway's host name to its setting public-addresses (and to enroll-addresses, if"
            f" set), check that host is 0.0.0.0, and create a new join token. On this machine: {failure}",
            failure.reason,
            is_transient=failure.is_transient,
        )
    if token is not None and ca is None and failure.reason == "unreachable":
        raise EnrollmentError(
            f"{failure}; if this machine reaches the gateway at another address, as through an SSH tunnel, add that"
            " address to the gateway's public-addresses (and to enroll-addresses, if set), and create a new join token",
            failure.reason,
            is_transient=failure.is_transient,
        )
    raise failure


def _combine(failures: List[EnrollmentError]) -> EnrollmentError:
    """Merges the failures at several addresses into one error.

    The error is transient if any address may recover. Its reason comes from a gateway that responded, if there is one.
    """
    if len(failures) == 1:
        return failures[0]
    best = max(failures, key=lambda e: (e.is_transient, e.reason not in _ADDRESS_FAULTS, str(e)))
    return EnrollmentError("; ".join(sorted(set(map(str, failures)))), best.reason, is_transient=best.is_transient)


def _proof(
    state: EnrollmentState, token: Optional[JoinToken], claim: Dict[str, Any]
) -> Tuple[Dict[str, Any], Optional[str]]:
    """Returns the JWT claim that proves a request's right to credentials, and the secret in that claim.

    For a Kubernetes pod, the claim always holds the pod's service account token. For any other node, it holds the join
    token when the node enrolls. When such a node renews its credentials, the claim holds only its identity and no
    secret, because the request's signature with the enrolled key is the proof.
    """
    if state.kubernetes_token_file is not None:
        pod_token = read_token(Path(state.kubernetes_token_file))
        if not pod_token:
            message = f"the service account token in {state.kubernetes_token_file} is empty"
            raise EnrollmentError(message, _POD_TOKEN_REFUSED)
        return {"kubernetes_token": pod_token}, pod_token
    if token is not None:
        return {"join_token": {"id": token.id, "secret": token.secret, **claim}}, token.secret
    return {"identity": state.identity}, None
