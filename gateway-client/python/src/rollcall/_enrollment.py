"""Obtains credentials from a gateway: with a join token at first, and with the enrolled key afterwards."""

import logging
import os
import threading
import time
from dataclasses import replace
from pathlib import Path
from typing import Any, Dict, List, Optional, Tuple, Union

from . import _arguments, _node_key
from ._backoff import jitter, retry_delay
from ._credentials import Credentials, read_ca_certificates, read_certificates, read_file
from ._enrolled_directory import EnrolledDirectory, EnrollmentState
from ._enrollment_port import EnrollmentPort, pinned_ca
from ._errors import CredentialsError, GatewayError, combine_failures
from ._https import Deadline
from ._issued import Issued
from ._join_token import JoinToken

_log = logging.getLogger("rollcall")
MAX_REQUEST_TIMEOUT = 10.0
_MAX_BACKOFF = 5.0


def enroll(
    join_token: str,
    directory: Union[str, Path],
    kubernetes_token_file: Optional[Union[str, Path]] = None,
    timeout: float = 30.0,
) -> Credentials:
    """Enrolls this node into a directory, and returns credentials that a :class:`GatewayClient` renews automatically.

    If the directory is already enrolled in the token's namespace, it is used without contacting the gateway, so an
    application can pass the same token at every start. Several processes may enroll into one directory concurrently.
    A pod passes the namespace's join token for Kubernetes, and the path of its service account token.

    Transient failures are retried for up to ``timeout`` seconds. Raises GatewayError if the gateway refuses the token,
    is unreachable or does not match the token's pin. Raises CredentialsError if the token is damaged or the directory
    cannot be used. A failure leaves only ``key.pem`` in the directory, and the call can be repeated.
    """
    directory, timeout = _arguments.path("directory", directory), _arguments.seconds("timeout", timeout)
    if kubernetes_token_file is not None:
        _arguments.path("kubernetes_token_file", kubernetes_token_file)
    token = JoinToken.parse(_arguments.instance("join_token", join_token, str))
    if token.secret is None and kubernetes_token_file is None:
        raise CredentialsError(
            "the join token has no secret: either it is incomplete, or it is for Kubernetes pods and needs the argument"
            " kubernetes_token_file"
        )
    if token.secret is not None and kubernetes_token_file is not None:
        raise CredentialsError("kubernetes_token_file needs the namespace's join token for pods, which has no secret")
    files = EnrolledDirectory(directory.absolute())
    pod_token = None if kubernetes_token_file is None else os.path.abspath(kubernetes_token_file)
    if files.current() is None:
        _enroll(files, token, pod_token, timeout)
    issued = files.require_current()
    state = EnrollmentState.read(issued)
    _require_same_namespace(issued, state, token)
    is_token_moved = pod_token and state.kubernetes_token_file not in (None, pod_token)
    if is_token_moved and files.is_writable():
        # The pod now mounts its token elsewhere. A renewal stores the new path.
        renew(files, replace(state, kubernetes_token_file=pod_token), MAX_REQUEST_TIMEOUT, threading.Event())
    return Credentials.from_directory(files.path)


def _enroll(directory: EnrolledDirectory, token: JoinToken, pod_token: Optional[str], timeout: float) -> None:
    directory.prepare(_node_key.generate_key)
    state = EnrollmentState(token.namespace, "", (), token.addresses, 0, token.id, pod_token)
    give_up_at = time.monotonic() + timeout
    failures = 0
    while directory.current() is None:  # Another process may enroll the directory in the meantime.
        request_timeout = min(MAX_REQUEST_TIMEOUT, max(1.0, (give_up_at - time.monotonic()) / len(token.addresses)))
        try:
            identity = _obtain(directory, state, token, request_timeout, threading.Event())
            _log.info("Enrolled as %s in namespace %s", identity, token.namespace)
        except GatewayError as e:
            delay = retry_delay(e, failures, _MAX_BACKOFF)
            if not e.is_transient or time.monotonic() + delay >= give_up_at:
                raise
            _log.info("Cannot enroll; retrying in %.1f s: %s", delay, e)
            time.sleep(delay)
            failures += 1


def _require_same_namespace(issued: Path, state: EnrollmentState, token: JoinToken) -> None:
    if state.namespace != token.namespace:
        raise CredentialsError(
            f"{issued.parent} is enrolled in namespace {state.namespace}, but the join token is for namespace"
            f" {token.namespace}; use another directory"
        )
    if state.join_token_id == token.id:
        return
    if pinned_ca(read_certificates(issued / "ca.pem"), token.pin) is None:
        raise CredentialsError(
            f"{issued.parent} is enrolled at a gateway whose CA does not match the join token's pin; use another"
            " directory"
        )
    _log.warning(
        "%s is already enrolled as %s, so the new join token is not used; to enroll again, delete the directory",
        issued.parent,
        state.identity,
    )


def renew(directory: EnrolledDirectory, state: EnrollmentState, timeout: float, canceled: threading.Event) -> None:
    """Renews the credentials, with ``timeout`` seconds for each address. Raises GatewayError or CredentialsError."""
    _obtain(directory, state, None, timeout, canceled)


def _obtain(
    directory: EnrolledDirectory,
    state: EnrollmentState,
    token: Optional[JoinToken],
    request_timeout: float,
    canceled: threading.Event,
) -> str:
    """Installs credentials from the first address that issues them, and returns the identity.

    ``token`` is None for a renewal. The addresses are tried in random order, which spreads the load.
    """
    key = _node_key.NodeKey(directory.key, read_file(directory.key))
    proof, secret = _proof(state, token)
    if token is None:
        proof["installed_version"] = state.version  # The reply counts as installed only once a check has reported it.
    failures: List[GatewayError] = []
    for target in jitter.sample(state.enroll_addresses, len(state.enroll_addresses)):
        port = EnrollmentPort(target, Deadline(request_timeout, canceled))
        try:
            if token is None:
                ca = read_ca_certificates(directory.require_current() / "ca.pem")
                ca_description = f"a CA in {directory.path / 'ca.pem'}"
            else:
                ca, ca_description = port.fetch_ca(token.pin), "the CA that matches the join token's pin"
            claims = {"aud": "rollcall-enrollment", "namespace": state.namespace, "iat": int(time.time()), **proof}
            reply = port.post(key.sign(claims, typ="rollcall-enroll+jwt", jwk=key.jwk), ca, ca_description, secret)
            issued = Issued.parse(reply, target, key.public_key_info, state)
        except GatewayError as e:
            if e.reason is not None and not e.is_transient:
                raise  # Every gateway would refuse this request.
            failures.append(e)
        else:
            directory.install(issued.files, issued.state)
            return issued.state.identity
    raise combine_failures(sorted(failures, key=str))


def _proof(state: EnrollmentState, token: Optional[JoinToken]) -> Tuple[Dict[str, Any], Optional[str]]:
    """Returns the claim that proves the right to the credentials, and the secret in that claim."""
    if state.kubernetes_token_file is not None:
        pod_token = read_file(Path(state.kubernetes_token_file)).decode("ascii", "replace").strip()
        return {"kubernetes_token": pod_token}, pod_token
    if token is not None:
        return {"join_token": {"id": token.id, "secret": token.secret}}, token.secret
    return {"identity": state.identity}, None
