package io.rollcall.cli.supervisor;

import io.rollcall.text.Printable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs the check command during one run of the server, and interprets the results. */
final class HealthCheck {
    /** The number of failures in a row that make a server unready. */
    private static final int MAX_FAILURES = 3;

    /**
     * The maximum number of checks that are skipped for a ready server because the check command cannot be started.
     * That happens, for example, if the machine cannot create a process, and says nothing about the server's health.
     * Each further attempt counts as a failed check, so that an unchecked server does not stay ready forever.
     */
    private static final int MAX_SKIPPED_CHECKS = 60;

    private static final int FAILURES_PER_LOG_LINE = 10;
    private static final Duration STARTUP_INTERVAL = Duration.ofSeconds(1);

    /**
     * After a ready server's check has failed, the next checks start at this interval, to confirm the failure quickly.
     */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    private static final Pattern LEADER = Pattern.compile("leader ([1-9][0-9]{0,17})");
    private static final Pattern CLUSTER = Pattern.compile("cluster-id (" + Cluster.ID + ")");

    private final Recipe recipe;
    private final Consumer<String> log;
    private boolean hasPassed;
    private String cluster = "";
    private String failure = "";
    private long startedAt;
    private long failures;
    private long skippedChecks;
    private long lostQuorumReports;
    private OptionalLong leaderTerm = OptionalLong.empty();

    HealthCheck(Recipe recipe, Consumer<String> log) {
        this.recipe = recipe;
        this.log = log;
    }

    /** Returns the time to wait before the next check. */
    Duration delay() {
        if (isReady() && failures > 0 && skippedChecks == 0) {
            long remaining = Math.max(0, startedAt + RETRY_INTERVAL.toNanos() - System.nanoTime());
            return Duration.ofNanos(Math.min(remaining, recipe.checkInterval().toNanos()));
        }
        return hasPassed || failures > FAILURES_PER_LOG_LINE ? recipe.checkInterval() : STARTUP_INTERVAL;
    }

    void run(Map<String, String> variables) throws InterruptedException {
        startedAt = System.nanoTime();
        try {
            Subprocess.Result result = Subprocess.runHook(recipe.check(), variables, recipe.checkTimeout());
            find(CLUSTER, result.lines()).findFirst().ifPresent(id -> cluster = id);
            if (result.status() == 0) {
                recordSuccess(result.lines());
            } else if (result.couldNotStart() && isReady() && skippedChecks < MAX_SKIPPED_CHECKS) {
                skippedChecks++;
                log.accept("the server stays ready for now, although the check cannot start: " + result.describe());
            } else {
                recordFailure(result.describe(), result.lines().contains("quorum lost"));
            }
        } catch (IOException e) {
            recordFailure(String.valueOf(e.getMessage()), false);
        }
    }

    private void recordSuccess(List<String> lines) {
        if (!isReady() || skippedChecks > 0) {
            log.accept("the check passed");
        }
        hasPassed = true;
        failure = "";
        failures = 0;
        skippedChecks = 0;
        lostQuorumReports = 0;
        leaderTerm = find(LEADER, lines).mapToLong(Long::parseLong).findFirst();
    }

    private static Stream<String> find(Pattern pattern, List<String> lines) {
        return lines.stream().map(pattern::matcher).filter(Matcher::matches).map(match -> match.group(1));
    }

    private void recordFailure(String reason, boolean hasLostQuorum) {
        // A busy server can fail a check, so it usually takes several failures to become unready. If the server itself
        // reports a lost quorum, one is enough.
        failures = hasLostQuorum && isReady() ? MAX_FAILURES : failures + 1;
        lostQuorumReports = hasLostQuorum ? lostQuorumReports + 1 : 0;
        // Log only some of the failures. If the server has been ready, log the failure that makes it unready, and every
        // tenth failure after that. If the server is still starting, its first checks are expected to fail, so log only
        // the 10th failure, the 20th, and so on.
        if (failures % FAILURES_PER_LOG_LINE == (hasPassed ? MAX_FAILURES : 0)) {
            String state = hasPassed ? "the server is not ready, because" : "waiting for the server to start;";
            log.accept(state + " the check failed: " + reason);
            // The failure is published in the node's metadata, so each new text causes a write to the registry. Ignore
            // digits when comparing, so that a timestamp in the output does not cause a write per check.
            String text = Printable.line("the check failed: " + reason, Printable.MAX_MESSAGE_LENGTH);
            if (!text.replaceAll("[0-9]", "").equals(failure.replaceAll("[0-9]", ""))) {
                failure = text;
            }
        }
    }

    boolean isReady() {
        return hasPassed && failures < MAX_FAILURES;
    }

    /**
     * Returns the outcome of the checks so far. A lost quorum can make the supervisor stop the server, which a short
     * network partition must not cause. This method therefore reports a lost quorum only after three checks in a row
     * have printed "quorum lost".
     */
    Observation.Health health() {
        OptionalLong term = isReady() ? leaderTerm : OptionalLong.empty();
        return new Observation.Health(hasPassed, isReady(), lostQuorumReports >= MAX_FAILURES, cluster, term, failure);
    }
}
