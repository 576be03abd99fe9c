package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.testing.DiscardingAuditSink;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the registry's part in the deletion of a namespace. The writer runs on the test's thread. */
class ErasureTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final Instant NOW = Instant.parse("2026-11-01T12:00:00Z");

    private final SharedStore store = new SharedStore();
    private Registry registry;
    private NamespaceRegistry alpha;

    @BeforeEach
    void registerANode() throws Exception {
        registry = new Registry(
                store,
                new DiscardingAuditSink(),
                List.of(ALPHA),
                List.of(),
                Clock.fixed(NOW, ZoneOffset.UTC),
                () -> 0,
                _ -> {});
        store.follower().promoted(0, Ownership.PERMANENT);
        registry.turn();
        alpha = registry.of(ALPHA);
        assertThat(afterATurn(alpha.submit(Registrations.command(1, 11)))).isCompleted();
    }

    private <R> CompletableFuture<R> afterATurn(CompletableFuture<R> reply) throws InterruptedException {
        registry.turn();
        return reply;
    }

    @Test
    void i1_commandsThatWereQueuedAroundAnErasure_areRefused() throws Exception {
        long revision = registry.revision(ALPHA);
        CompletableFuture<?> before = alpha.submit(Registrations.command(2, 21));
        registry.beginDeletion(ALPHA);
        CompletableFuture<Long> erasure = registry.erase(ALPHA, revision);
        assertThat(afterATurn(alpha.submit(Registrations.command(3, 31))))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("is not served by this gateway");
        assertThat(before)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("is not served by this gateway");
        assertThat(erasure).isCompletedWithValue(revision + 1);
        assertThat(registry.find(ALPHA)).isEmpty();

        registry.endDeletion(ALPHA);
        assertThat(registry.of(ALPHA).state().isEmpty()).isTrue();
    }

    @Test
    void d1_aDelayedErasure_doesNotEraseTheNextNamespace() throws Exception {
        assertThat(afterATurn(registry.erase(ALPHA, registry.revision(ALPHA))))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("is not served by this gateway");
        registry.beginDeletion(ALPHA);
        assertThat(afterATurn(registry.erase(ALPHA, registry.revision(ALPHA) - 1)))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("changed before it could be erased");
        assertThat(registry.withData()).containsOnlyKeys(ALPHA);
    }

    @Test
    void d3_theErasureOfADamagedNamespace_skipsPastAnyRevisionThatOtherGatewaysRemember() throws Exception {
        long revision = registry.revision(ALPHA);
        store.follower().damaged(ALPHA, "a checksum mismatch");
        registry.turn();
        registry.serve(ALPHA);
        assertThat(registry.find(ALPHA)).isEmpty();

        registry.beginDeletion(ALPHA);
        assertThat(afterATurn(registry.erase(ALPHA, revision))).isCompletedWithValue(NOW.toEpochMilli());
        registry.endDeletion(ALPHA);
        assertThat(registry.of(ALPHA).state().branchOf(revision))
                .as("no branch to contradict")
                .isZero();
    }

    @Test
    void aName_isForgotten_onlyWithoutData_andBelowTheFloor() throws Exception {
        registry.unserve(ALPHA);
        afterATurn(registry.forget(ALPHA, 100));
        registry.beginDeletion(ALPHA);
        long erased =
                afterATurn(registry.erase(ALPHA, registry.revision(ALPHA))).join();
        afterATurn(registry.forget(ALPHA, 100));
        registry.endDeletion(ALPHA);
        afterATurn(registry.forget(ALPHA, erased));
        assertThat(store.forgotten).isEmpty();

        afterATurn(registry.forget(ALPHA, erased + 1));
        assertThat(store.forgotten).containsExactly(ALPHA);
        assertThat(registry.names()).isEmpty();
    }

    @Test
    void i1_dataFromBeforeTheFirstRevision_isNotServed_andIsDiscardedWhenTheStoreHasForgottenIt() throws Exception {
        registry.unserve(ALPHA);
        registry.startAt(_ -> 100);
        registry.serve(ALPHA);
        assertThat(registry.find(ALPHA)).isEmpty();

        store.follower().forgotten(ALPHA, Long.MAX_VALUE);
        registry.turn();
        assertThat(registry.of(ALPHA).state().isEmpty()).isTrue();
        assertThat(registry.revision(ALPHA)).isEqualTo(100);
        assertThat(registry.damaged()).isEmpty();
    }
}
