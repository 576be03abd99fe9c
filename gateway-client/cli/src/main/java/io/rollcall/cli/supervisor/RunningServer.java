package io.rollcall.cli.supervisor;

import io.rollcall.cli.supervisor.Observation.Health;
import io.rollcall.cli.supervisor.Observation.Server;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A member's server process, from its start until it exits. The health checks run on a separate thread, so that a slow
 * check does not delay the supervisor's decisions.
 */
final class RunningServer {
    /**
     * The stop timeout for a server that is still waiting for its first quorum. Such a server can ignore SIGTERM, and
     * killing it is safe because it has accepted no write.
     */
    private static final Duration SHORT_STOP_TIMEOUT = Duration.ofSeconds(15);

    private final Recipe recipe;
    private final Role role;
    private final Consumer<String> log;
    private final Subprocess process;
    private final Thread checker;
    private volatile Health health;

    /**
     * Starts the server and its health checks.
     *
     * @param variables returns the current environment variables for a role. It is also called on the thread that runs
     *     the checks.
     */
    RunningServer(Recipe recipe, Role role, Function<Role, Map<String, String>> variables, Consumer<String> log) {
        this.recipe = recipe;
        this.role = role;
        this.log = log;
        HealthCheck check = new HealthCheck(recipe, log);
        health = check.health();
        process = Subprocess.startServer(recipe.command(), variables.apply(role));
        checker = Thread.ofPlatform().name("check").start(() -> runChecks(check, variables));
    }

    private void runChecks(HealthCheck check, Function<Role, Map<String, String>> variables) {
        try {
            while (true) {
                Thread.sleep(check.delay());
                // A check normally receives the role in which the server was started (ROLLCALL_ROLE). If that is
                // BOOTSTRAP, the check may itself create the cluster, as the MongoDB recipe's does. Once a check has
                // passed, pass RESTART instead, so that later checks cannot create the cluster again.
                check.run(variables.apply(health.hasPassed() ? Role.RESTART : role));
                health = check.health();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    Subprocess process() {
        return process;
    }

    /** @throws SupervisorException if the server has exited */
    Server observe() throws InterruptedException {
        process.requireRunningFor(Duration.ZERO);
        if (!checker.isAlive()) {
            throw SupervisorException.failed("the checks have ended with an internal error");
        }
        return new Server(role, health);
    }

    void stop(boolean isForRecovery) {
        checker.interrupt();
        boolean isStuck = !health.hasPassed() && (isForRecovery || health.hasLostQuorum());
        process.stop(
                isStuck ? Collections.min(List.of(SHORT_STOP_TIMEOUT, recipe.stopTimeout())) : recipe.stopTimeout(),
                log);
    }
}
