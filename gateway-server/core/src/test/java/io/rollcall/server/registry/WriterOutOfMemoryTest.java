package io.rollcall.server.registry;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.threads.FakeProcessExit;
import io.rollcall.server.testing.FakeRegistryStore;
import io.rollcall.server.testing.ForwardingStore;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that an OutOfMemoryError anywhere on the writer thread, which all tenants share, makes the process exit. */
// The timeout needs a separate thread because CompletableFuture.join() ignores interrupts.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WriterOutOfMemoryTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");

    private final List<String> order = new CopyOnWriteArrayList<>();
    private final FakeRegistryStore delegate = new FakeRegistryStore();
    private volatile String failurePoint = "nowhere";
    private FakeProcessExit processExit;
    private Registry registry;

    /** Throws an OutOfMemoryError once, if the test has selected this failure point. */
    private void maybeFail(String point) {
        if (point.equals(failurePoint)) {
            failurePoint = "nowhere";
            order.add(point);
            throw new OutOfMemoryError("in a test");
        }
    }

    private final class Sink implements AuditSink {
        @Override
        public void recordIntent(List<CommandOutcome> outcomes) {
            maybeFail("intend");
        }

        @Override
        public void retract() {
            order.add("retracted");
        }

        @Override
        public void recordRefusal(CommandOutcome outcome) {
            maybeFail("refused");
        }

        @Override
        public void probe() {}
    }

    private final class Store extends ForwardingStore {
        Store() {
            super(delegate);
        }

        @Override
        public void commit(List<NamespaceChanges> batch) throws IOException {
            maybeFail("commit");
            super.commit(batch);
        }

        @Override
        public void probe() throws IOException {
            maybeFail("probe");
            super.probe();
        }
    }

    private final class Register implements Command<String> {
        @Override
        public ChangeCause cause() {
            return ChangeCause.UNKNOWN;
        }

        @Override
        public Map<String, Object> parameters() {
            return Map.of();
        }

        @Override
        public String decide(Draft draft) {
            maybeFail("decide");
            Registrations.command(1, 11).decide(draft);
            return "decided";
        }
    }

    @BeforeEach
    void open() throws Exception {
        processExit = new FakeProcessExit(() -> order.add("exited"));
        registry = Registry.open(
                new Store(),
                new Sink(),
                List.of(ALPHA),
                List.of((_, _, _) -> maybeFail("listener")),
                Clock.systemUTC(),
                System::nanoTime);
    }

    @AfterEach
    void close() {
        registry.close();
        processExit.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"decide", "intend", "listener"})
    void theProcessExits_whereverTheErrorOccurs(String point) {
        failurePoint = point;
        CompletableFuture<String> reply = registry.of(ALPHA).submit(new Register());
        await().until(reply::isDone);
        assertThat(order).containsExactly(point, "exited");
    }

    @Test
    void theProcessExits_beforeTheCommitIsRetracted() {
        failurePoint = "commit";
        assertThatThrownBy(() -> registry.of(ALPHA).submit(new Register()).join())
                .hasMessageContaining("could not be written to the store");
        assertThat(order).startsWith("commit", "exited", "retracted");
    }

    @Test
    void theProcessExits_ifAuditingARefusalFails_andTheCallerGetsTheError() {
        failurePoint = "refused";
        assertThatThrownBy(() -> Registrations.report(registry.of(ALPHA), 1, 11, 7))
                .hasCauseInstanceOf(OutOfMemoryError.class);
        assertThat(order).containsExactly("refused", "exited");
    }

    @Test
    void theProcessExits_ifTheErrorOccursInTheProbeBeforeACommit() {
        delegate.setFailing(true);
        delegate.holdNextCommit();
        CompletableFuture<String> first = registry.of(ALPHA).submit(new Register());
        delegate.awaitHeldCommit();
        CompletableFuture<String> next =
                registry.of(ALPHA).submit(new Register()); // Keeps the writer from becoming idle.
        failurePoint = "probe";
        delegate.releaseHeldCommit();
        assertThatThrownBy(first::join).hasMessageContaining("could not be written to the store");
        assertThatThrownBy(next::join).hasMessageContaining("could not be written to the store");
        assertThat(order).containsExactly("retracted", "probe", "exited");
    }

    @Test
    void theProcessExits_ifTheErrorOccursInAnIdleProbe() {
        delegate.setFailing(true);
        assertThatThrownBy(() -> registry.of(ALPHA).submit(new Register()).join())
                .hasMessageContaining("could not be written to the store");
        failurePoint = "probe";
        await().until(() -> order.contains("exited"));
        assertThat(order).containsExactly("retracted", "probe", "exited");
    }
}
