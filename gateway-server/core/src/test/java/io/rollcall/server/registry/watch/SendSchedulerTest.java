package io.rollcall.server.registry.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SendSchedulerTest {
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final Queue<CompletableFuture<?>> unwritten = new ArrayDeque<>();
    private final List<String> sent = new ArrayList<>();
    private final Tenants tenants = new Tenants();
    private final AtomicLong nanos = new AtomicLong();
    private final SendScheduler scheduler = new SendScheduler(tenants, pool::add);
    private final Map<String, Executor> executors = new HashMap<>();

    @BeforeEach
    void paceByTheTest() {
        scheduler.paceBy(
                () -> {
                    CompletableFuture<?> written = new CompletableFuture<>();
                    unwritten.add(written);
                    return written;
                },
                nanos::get);
    }

    @Test
    void i4_aLargeNamespace_waitsForTheEventLoops_whileAnotherTenantSends() {
        submit("large", 5);
        submit("small", 1);
        runPool();
        assertThat(sent).containsExactly("large", "large", "small");

        finishWriting();
        assertThat(sent).hasSize(5);
        finishWriting();
        assertThat(sent).hasSize(6);
        assertThat(unwritten).isEmpty();
    }

    @Test
    void i4_theNamespacesOfATeam_shareItsTurn() {
        List.of("one", "two", "three").forEach(namespace -> {
            tenants.put(namespace, "team");
            submit(namespace, 2);
        });
        runPool();
        assertThat(sent).containsExactly("one", "two");

        finishWriting();
        assertThat(sent).containsExactly("one", "two", "three", "one");
    }

    @Test
    void tasksThatArriveOneAtATime_alsoUseUpTheTurn() {
        for (int part = 0; part < 3; part++) {
            submit("large", 1);
            runPool();
        }
        assertThat(sent).hasSize(2);

        finishWriting();
        assertThat(sent).hasSize(3);
    }

    @Test
    void neitherAFailedTaskNorAnAdoption_losesTasks() {
        executorOf("adopted").execute(() -> {
            throw new IllegalStateException("thrown by the test");
        });
        tenants.put("adopted", "team");
        submit("adopted", 1);
        runPool();
        submit("adopted", 1);
        runPool();

        assertThat(sent).hasSize(2);
    }

    /** Submits tasks that take half a turn each. */
    private void submit(String namespace, int tasks) {
        for (int task = 0; task < tasks; task++) {
            executorOf(namespace).execute(() -> {
                nanos.addAndGet(SendScheduler.TURN.toNanos() / 2);
                sent.add(namespace);
            });
        }
    }

    private Executor executorOf(String namespace) {
        return executors.computeIfAbsent(namespace, name -> scheduler.newExecutor(new NamespaceName(name)));
    }

    private void finishWriting() {
        unwritten.remove().complete(null);
        runPool();
    }

    private void runPool() {
        while (!pool.isEmpty()) {
            pool.remove().run();
        }
    }
}
