"""The Python client of operations.py: calls.py CREDENTIALS

Makes the call that each line of input names, and then prints a line.
"""

import sys

import rollcall


def main(credentials: str) -> None:
    with rollcall.GatewayClient(credentials=credentials) as client:
        for call in map(str.strip, sys.stdin):
            if call == "watch":
                with client.watch() as watch:
                    watch.wait_for_view(lambda _: True, timeout=60)
            else:
                getattr(client, call)()
            print("done", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
