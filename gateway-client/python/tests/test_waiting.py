"""Tests that a signal cannot make a wait block the threads that notify it."""

import math
import sys
import threading
import unittest

from harness import TIMEOUT
from rollcall._internal.concurrent.waiting import Wakeups


class WakeupsTest(unittest.TestCase):
    def test_a_signal_handler_can_notify_at_any_point_of_a_wait(self):
        wakeups, results = Wakeups(), []

        def wait():
            yield math.inf
            return "done"

        def run():
            # Like a signal handler, a profile function runs on the waiting thread, around each of its calls.
            sys.setprofile(lambda *_: wakeups.notify())
            results.append(wakeups.run(wait()))

        thread = threading.Thread(target=run, daemon=True)
        thread.start()
        thread.join(TIMEOUT)
        self.assertEqual(["done"], results)
