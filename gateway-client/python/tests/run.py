"""Runs the tests for scripts/test: run.py REPORTS_DIR [TEST]...

Writes one log file per test into REPORTS_DIR, and appends one line per test to REPORTS_DIR/results, in the format that
scripts/test describes. A failed test does not change the exit code.

The tests run sequentially, so that they can share gateways. Starting a gateway takes longer than most tests do.
"""

import logging
import sys
import traceback
import unittest
from pathlib import Path


class Report(unittest.TestResult):
    def __init__(self, directory):
        super().__init__()
        self._directory = directory
        self._handler = None

    def _log(self, test):
        return self._directory / f"{_name(test).replace('#', '.')}.log"

    def startTest(self, test):
        super().startTest(test)
        self._handler = logging.FileHandler(self._log(test))
        self._handler.setFormatter(logging.Formatter("%(asctime)s %(levelname)s %(name)s %(message)s"))
        logging.root.addHandler(self._handler)

    def stopTest(self, test):
        logging.root.removeHandler(self._handler)
        self._handler.close()
        super().stopTest(test)

    def _record(self, outcome, test, message=""):
        message = message.strip().replace("\t", " ").replace("\n", "\\n")
        with open(self._directory / "results", "a", encoding="utf-8") as results:
            print(outcome, _name(test), message, self._log(test), sep="\t", file=results)

    def addSuccess(self, test):
        self._record("passed", test)

    def addSkip(self, test, reason):
        self._record("skipped", test, reason)

    def addFailure(self, test, err):
        with open(self._log(test), "a", encoding="utf-8") as log:
            traceback.print_exception(*err, file=log)
        self._record("failed", test, "".join(traceback.format_exception_only(*err[:2])))

    addError = addFailure

    def addSubTest(self, test, subtest, err):
        if err is not None:
            self.addFailure(test, err)


def _name(test):
    """Returns the test's name as Class#test.

    For a failure outside any test, returns unittest's description instead, such as "setUpClass (module.Class)".
    """
    return "#".join(test.id().split(".")[-2:]) if isinstance(test, unittest.TestCase) else test.id()


def main(reports, *names):
    loader = unittest.defaultTestLoader
    tests = loader.loadTestsFromNames(names) if names else loader.discover(str(Path(__file__).parent))
    if not tests.countTestCases():
        sys.exit("No tests were found.")
    logging.root.setLevel(logging.INFO)
    tests.run(Report(Path(reports).resolve()))


if __name__ == "__main__":
    main(*sys.argv[1:])
