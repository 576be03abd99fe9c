"""Runs the tests for scripts/test-python: run.py TIER[,TIER]... LOG_DIRECTORY [TEST]...

The tiers are default, e2e, long and slurm. Each test gets a log file, which includes the output of its gateways.

The tests run sequentially, so that they can share gateways. Starting a gateway takes longer than most tests do.
"""

import functools
import logging
import os
import re
import sys
import unittest
from pathlib import Path


class LoggingResult(unittest.TextTestResult):
    def __init__(self, directory, *arguments, **options):
        super().__init__(*arguments, **options)
        self._directory = directory
        self._handler = logging.NullHandler()

    def startTest(self, test):
        super().startTest(test)
        self._handler = logging.FileHandler(self._directory / f"{test.id()}.log")
        self._handler.setFormatter(logging.Formatter("%(asctime)s %(levelname)s %(name)s %(message)s"))
        logging.root.addHandler(self._handler)

    def stopTest(self, test):
        logging.root.removeHandler(self._handler)
        self._handler.close()
        super().stopTest(test)


class TierLoader(unittest.TestLoader):
    """Loads the tests of the given tiers. Long tests need no filter here, because ``long_form`` removes them."""

    def __init__(self, tiers):
        super().__init__()
        self._tiers = tiers

    def getTestCaseNames(self, case):
        class_tier = getattr(case, "tier", "default")
        names = super().getTestCaseNames(case)
        return [name for name in names if getattr(getattr(case, name), "tier", class_tier) in self._tiers]


def name_to_repeat(test):
    """Returns the argument of this program that selects the test, or the class or module that could not be set up."""
    name = getattr(test, "test_case", test).id()  # A subtest cannot be selected without the rest of its test.
    fixture = re.fullmatch(r"\w+ \((.+)\)", name)  # For example, "setUpClass (test_members.MemberTest)".
    return fixture[1] if fixture else name.removeprefix("unittest.loader._FailedTest.")


def main(tier_list, log_directory, *names):
    tiers = tier_list.split(",")
    os.environ["ROLLCALL_ALL"] = str("long" in tiers).lower()
    # The harness also uses the default loader, to count the namespaces that the tests need.
    loader = unittest.defaultTestLoader = TierLoader(tiers)
    tests = loader.loadTestsFromNames(names) if names else loader.discover(str(Path(__file__).parent))
    if not tests.countTestCases():
        sys.exit("No tests were found.")

    logs = Path(log_directory).resolve()
    logs.mkdir(parents=True, exist_ok=True)
    logging.root.setLevel(logging.INFO)
    result = unittest.TextTestRunner(verbosity=2, resultclass=functools.partial(LoggingResult, logs)).run(tests)
    for test, reason in result.skipped:
        print(f"Skipped {test.id()}: {reason}")
    for test in [test for test, _ in result.errors + result.failures] + result.unexpectedSuccesses:
        print(f"Failed test: {name_to_repeat(test)}")
    if result.skipped and os.environ.get("CI"):
        sys.exit("CI must not skip tests, so this run fails.")
    sys.exit(0 if result.wasSuccessful() else 1)


if __name__ == "__main__":
    main(*sys.argv[1:])
