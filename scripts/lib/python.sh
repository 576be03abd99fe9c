# shellcheck shell=bash
# Builds and installs the Python client.

# The Debian packages with which the tests build and run the client.
# shellcheck disable=SC2034 # The scripts that source this file read the variable.
PYTHON_PACKAGES="python3-venv python3-setuptools python3-wheel python3-grpcio python3-protobuf python3-cryptography"

# install_python_client DIR: builds the Python client's sdist and wheel in DIR, and installs the wheel there by running
# the commands from the client's README. Only Debian's Python is in PATH, so that neither step can use protoc, and pip
# is not allowed to use the network.
install_python_client() {
  local client=$ROOT/gateway-client/python commands
  commands=$(grep -E '^(python3 -m venv|V/bin/pip install rollcall_client)' "$client/README.md")
  rm -rf "$1"
  mkdir -p "$1/path"
  (cd "$1" && ln -s /usr/bin/python3 path/python3 &&
    env -u PIP_INDEX_URL -u PIP_EXTRA_INDEX_URL -u PIP_FIND_LINKS PIP_CONFIG_FILE=/dev/null PIP_NO_INDEX=1 \
      PATH="$PWD/path" "$BASH" -euc "python3 \"\$0\" .; $commands" "$client/tools/release.py")
}
