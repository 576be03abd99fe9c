"""Starts a node whose clock is wrong, and then corrects the clock."""

import glob
import os
import subprocess
import sys
import time
import unittest

from harness import TIMEOUT, GatewayCase, long_form

LIBRARIES = glob.glob("/usr/lib/*/faketime/libfaketime.so.1")
NODE = """
import logging, os, select, sys, time, types, grpc._channel, rollcall

# libfaketime breaks time.sleep, and does not affect the clock with which Debian's grpcio checks deadlines.
time.sleep = lambda seconds: select.select([], [], [], seconds)
grpc._channel.time = types.SimpleNamespace(time=lambda: float(os.environ["BOOT_TIME"]) + time.monotonic())

logging.basicConfig(level="INFO", stream=sys.stdout)
target, directory, *token = sys.argv[1:]
with rollcall.GatewayClient(target, rollcall.enroll(*token, directory) if token else directory) as client:
    client.register("10.0.0.1", 5000)
"""


@unittest.skipUnless(LIBRARIES, "libfaketime is missing (on Debian or Ubuntu: apt-get install libfaketime)")
class WrongClockTest(GatewayCase):
    def assert_waits_for_the_clock(self, offset, *arguments):
        clock, corrected = (self.files.directory / name for name in ("offset", "corrected"))
        clock.write_text(offset)
        corrected.write_text("+0")
        environment = {
            **os.environ,
            "BOOT_TIME": str(time.time() - time.monotonic()),
            "LD_PRELOAD": LIBRARIES[0],
            "FAKETIME_TIMESTAMP_FILE": str(clock),
            "FAKETIME_CACHE_DURATION": "1",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
            "FAKETIME_FORCE_MONOTONIC_FIX": "0",
        }
        command = [sys.executable, "-c", NODE, self.shared().target, *arguments]
        with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as node:
            try:
                self.assertTrue(any("retrying in" in line and "clock" in line for line in node.stdout), offset)
                corrected.replace(clock)
                node.communicate(timeout=TIMEOUT)
            finally:
                node.kill()
        self.assertEqual(0, node.returncode, offset)

    @long_form
    def test_a_node_with_its_own_credentials_waits(self):
        for offset in ("-4000d", "+4000d"):
            self.assert_waits_for_the_clock(offset, self.node(1))

    @long_form
    def test_an_enrollment_and_a_restart_wait(self):
        name = f"managed-{self.namespace}"
        self.shared().administer("", name=name)
        token = self.shared().administer(f"/{name}/join-tokens", max_uses=3)["token"]
        for offset in ("-4000d", "+1d", "+4000d"):
            for _ in ("enrollment", "restart"):
                self.assert_waits_for_the_clock(offset, self.files.directory / name / offset, token)
