"""The administrator of a deployment, who uses the console and the administration API."""

import html
import http.cookiejar
import json
import re
import ssl
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any, Optional

PASSWORD = "the password of a benchmark"
TIMEOUT = 300


class Console:
    """Opens a new connection for each request, as a script does."""

    def __init__(self, config: Path, port: int) -> None:
        self._config = config
        self._url = f"https://localhost:{port}"
        self._cookies = http.cookiejar.CookieJar()
        self._opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}),
            urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=config / "ca.pem")),
            urllib.request.HTTPCookieProcessor(self._cookies),
        )

    def api(self, path: str, body: Optional[dict[str, Any]] = None) -> str:
        """Sends a POST request if there is a body, and otherwise a GET request."""
        secret = json.loads((self._config / "admin.json").read_text())["token"]
        headers = {"Authorization": f"Bearer {secret}", "Content-Type": "application/json"}
        return self._send(f"/api/v1{path}", None if body is None else json.dumps(body), headers)

    def join_token(self, namespace: str, **options: Any) -> str:
        return json.loads(self.api(f"/namespaces/{namespace}/join-tokens", options))["token"]

    def page(self, path: str) -> str:
        return self._send(path, None, {})

    def choose_password(self, data_directory: Path) -> None:
        """Signs in for the first time."""
        self.sign_in((data_directory / "console-admin-password").read_text().strip())
        token = html.unescape(re.findall(r'name="csrf" value="([^"]+)"', self.page("/password"))[0])
        self._submit("/password", csrf=token, new_password=PASSWORD, new_password_again=PASSWORD)

    def sign_in(self, password: str = PASSWORD) -> None:
        """Starts a session, as in a browser that has never been used."""
        self._cookies.clear()
        self._submit("/signin", user="admin", password=password)

    def _submit(self, path: str, **fields: str) -> None:
        self._send(path, urllib.parse.urlencode(fields), {"Sec-Fetch-Site": "same-origin"})

    def _send(self, path: str, body: Optional[str], headers: dict[str, str]) -> str:
        request = urllib.request.Request(self._url + path, body and body.encode(), headers)
        with self._opener.open(request, timeout=TIMEOUT) as response:
            if "/signin" in response.url:
                raise RuntimeError(f"{path} has led to the sign-in page")
            return response.read().decode()
