"""The command line and the results of the benchmarks that compare builds with their own Java members."""

import argparse
import collections
import shutil
import signal
import sys
import tempfile
from pathlib import Path

from deployment import CLIENT_CORES, Deployment, configure_network
from restarts import summarize

MEMBER_CORES = CLIENT_CORES[:1]
Builds = list[tuple[str, Path]]
"""The name and the checkout of each build."""
Phase = tuple[str, dict[str, float]]
"""The name and the figures of one part of a run."""


class Results:
    """The figures of each build, in the order of the runs."""

    def __init__(self):
        self._values = collections.defaultdict(lambda: collections.defaultdict(list))

    def add(self, build, phase, figures):
        for metric, value in figures.items():
            self._values[f"{phase}: {metric}"][build].append(value)
        text = "; ".join(f"{metric} {value:.2f}" for metric, value in figures.items())
        print(f"{build}, {phase}: {text}", flush=True)

    def print_summary(self):
        print("\nMedians and ranges")
        for metric, builds in self._values.items():
            cells = [f"{build} {summarize(values)}" for build, values in builds.items()]
            if "baseline" in builds:
                ratios = [ours / theirs for ours, theirs in zip(builds["gateway"], builds["baseline"])]
                cells.append(f"gateway / baseline {summarize(ratios)}")
            print(f"  {metric:56}", *(f"{cell:34}" for cell in cells))


def alternate(directory, builds, results, pairs, run, **sizes):
    """Measures the builds in turn. Enrolls once per build, and starts each run from a copy of the enrolled state.

    ``run`` receives a :class:`Deployment` of the given sizes, and yields the name and the figures of each phase.
    """
    for pair in range(pairs):
        for name, checkout in builds:
            home, enrolled = directory / name, directory / f"{name}-enrolled"
            with Deployment(checkout, home, **sizes) as deployment:
                if pair == 0:
                    (gateway,) = deployment.start_gateways()
                    gateway.terminate()
                    gateway.wait()
                    home.rename(enrolled)
                shutil.copytree(enrolled, home, symlinks=True)
                for phase, figures in run(deployment):
                    results.add(name, phase, figures)
            home.rename(directory / f"{name}-run-{pair + 1}")
        builds.reverse()


def positive(text):
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return int(text)


def main(description, *functions):
    """Runs the benchmark that the command line names. Each function's name is that of its benchmark."""
    benchmarks = {function.__name__: function for function in functions}
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("name", choices=benchmarks)
    parser.add_argument("directory", type=Path, help="the logs are kept in a new directory here")
    parser.add_argument("checkout", type=Path, help="a checkout whose release scripts/bench has installed")
    parser.add_argument("baseline", type=Path, nargs="?", help="another such checkout")
    parser.add_argument("--members", type=positive, help="the number of Java members")
    parser.add_argument("--pairs", type=positive, help="the number of measurements per build")
    arguments = parser.parse_args()
    if not MEMBER_CORES:
        parser.error("this benchmark needs two cores")
    checkouts = {"gateway": arguments.checkout, "baseline": arguments.baseline}
    builds = [(name, checkout.resolve()) for name, checkout in checkouts.items() if checkout]
    sizes = {name: size for name, size in (("members", arguments.members), ("pairs", arguments.pairs)) if size}

    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    configure_network()
    directory = Path(tempfile.mkdtemp(prefix=f"{arguments.name}-", dir=arguments.directory.resolve()))
    print(f"\n==> {arguments.name} (logs: {directory})", flush=True)
    results = Results()
    benchmarks[arguments.name](directory, builds, results, **sizes)
    results.print_summary()
