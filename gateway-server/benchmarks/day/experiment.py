"""The nodes of day.py: experiment.py DIRECTORY COUNT

For each join token on the input, COUNT nodes enroll and form a cluster. They leave after the next line. Each line is
answered when its work is done.
"""

import contextlib
import sys
import tempfile

import rollcall


def main(directory: str, count: str) -> None:
    for token in sys.stdin:
        with contextlib.ExitStack() as nodes:
            for port in range(7000, 7000 + int(count)):
                credentials = rollcall.enroll(token.strip(), tempfile.mkdtemp(dir=directory))
                client = nodes.enter_context(rollcall.GatewayClient(credentials=credentials))
                member = client.join("127.0.0.1", port)
                member.report_ready(member.wait_for_start())
            print("formed", flush=True)
            sys.stdin.readline()
        print("left", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
