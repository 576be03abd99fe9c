"""Keeps a client's bearer token current, from a file or from the application."""

import logging
import threading
import time
from datetime import datetime, timezone
from pathlib import Path
from typing import Any, Callable, Optional, Tuple, Union

from rollcall._internal.base.errors import CredentialsError

from .credentials import Validity, jwt_claims, parse_jwt
from .files import file_stamp, read_token

_log = logging.getLogger("rollcall")
_MIN_DELAY = 1.0
# The delay while the token is expired or refused, which protects the issuer from a client that cannot work.
_RETRY_DELAY = 5.0


class FileToken:
    """A token that is reloaded when its file changes. Thread-safe."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self._lock = threading.Lock()
        self._stamp: Optional[Tuple[int, int, int, int]] = None
        self._text = ""
        self._validity: Optional[Validity] = None

    def header(self) -> Tuple[str, str]:
        """Returns the authorization header. Raises CredentialsError if the token is missing or malformed."""
        with self._lock:
            self._reload_if_changed()
            return "authorization", "Bearer " + self._text

    def validity(self) -> Optional[Validity]:
        """Returns the current token's validity, or None if it has no valid ``exp`` claim. Raises CredentialsError."""
        with self._lock:
            self._reload_if_changed()
            return self._validity

    def _reload_if_changed(self) -> None:
        stamp = file_stamp(self.path)
        if stamp != self._stamp or not self._text:
            self._stamp = stamp
            self._read()

    def _read(self) -> None:
        try:
            # Trim and validate the token before using it. A newline in the header would make every call fail, and
            # grpcio would include the secret token in the error message.
            text = parse_jwt(self.path, read_token(self.path))
        except CredentialsError as e:
            if not self._text:
                raise
            _log.warning("Cannot use the new token; keeping the previous one: %s", e)
            return
        self._text, self._validity = text, _validity(self.path, text)


class SuppliedToken:
    """A token from the application's callable. Thread-safe.

    A background thread calls it again when half of the token's remaining lifetime has passed, so a callable that caches
    its token until shortly before the expiry works too. No call to the gateway waits for it.
    """

    path = Path("the supplied token")

    def __init__(self, supplier: Callable[[], str], first: Optional[Tuple[str, Optional[Validity]]] = None) -> None:
        """Obtains the first token, unless it is given. Raises CredentialsError."""
        self._supplier = supplier
        self._current = first or self._obtain()
        self._wake = threading.Event()
        self._closed = threading.Event()
        self._thread = threading.Thread(target=self._run, name="rollcall-token", daemon=True)
        self.changes = 0

    def copy(self) -> "SuppliedToken":
        """Returns an unstarted copy. It begins with the current token, because the issuer may be unreachable."""
        return SuppliedToken(self._supplier, self._current)

    def start(self) -> None:
        self._thread.start()

    def header(self) -> Tuple[str, str]:
        return "authorization", "Bearer " + self._current[0]

    def validity(self) -> Optional[Validity]:
        return self._current[1]

    def on_refused(self) -> None:
        """Requests a new token. The issuer may have replaced its key, or this machine may have slept."""
        self._wake.set()

    def close(self) -> None:
        """Stops the thread. A blocked supplier cannot be interrupted, so this waits for at most a second."""
        self._closed.set()
        self._wake.set()
        if self._thread is not threading.current_thread():
            self._thread.join(1.0)

    def _run(self) -> None:
        has_failed = False
        while True:
            fetched_at = time.monotonic()
            delay = min(self._delay(), _RETRY_DELAY if has_failed else threading.TIMEOUT_MAX)
            if self._wake.wait(delay):
                self._closed.wait(fetched_at + min(delay, _RETRY_DELAY) - time.monotonic())
            self._wake.clear()
            if self._closed.is_set():
                return
            try:
                latest = self._obtain()
            except BaseException as e:  # A supplier that runs a coroutine can raise CancelledError.
                if not has_failed:
                    _log.warning("Cannot obtain a new token; keeping the previous one, and retrying: %r", e)
                has_failed = True
                continue
            has_failed = False
            if latest[0] != self._current[0]:
                self._current = latest
                self.changes += 1

    def _delay(self) -> float:
        validity = self.validity()
        if validity is None or validity.has_expired():
            return _RETRY_DELAY
        # If this machine's clock is behind, no more than the token's whole lifetime can remain.
        left = validity.expires_at - max(datetime.now(timezone.utc), validity.not_before)
        return max(_MIN_DELAY, left.total_seconds() / 2)

    def _obtain(self) -> Tuple[str, Optional[Validity]]:
        try:
            supplied = self._supplier()
        except Exception as e:
            raise CredentialsError(f"the token supplier has failed: {type(e).__name__}: {e}") from e
        if not isinstance(supplied, str):
            raise CredentialsError(f"the token supplier returned {type(supplied).__name__} (expected: str)")
        text = parse_jwt(self.path, supplied.strip())
        return text, _validity(self.path, text)


Token = Union[FileToken, SuppliedToken]


def _validity(path: Path, jwt: str) -> Optional[Validity]:
    expires_at = _time(jwt, "exp")
    return None if expires_at is None else Validity(path, _time(jwt, "iat") or datetime.now(timezone.utc), expires_at)


def _time(jwt: str, claim: str) -> Optional[datetime]:
    seconds: Any = jwt_claims(jwt).get(claim)
    try:
        return datetime.fromtimestamp(float(seconds), timezone.utc)
    except (TypeError, ValueError, OverflowError, OSError):
        return None  # The claim is unreadable. Send the token anyway; the gateway's error will explain the problem.
