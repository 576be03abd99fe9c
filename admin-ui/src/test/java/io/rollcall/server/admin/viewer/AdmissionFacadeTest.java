package io.rollcall.server.admin.viewer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.store.sqlite.SqliteRecordStore;
import io.rollcall.server.tenant.state.CertificateBlock;
import io.rollcall.server.tenant.state.CertificateBlocklist;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.MemberCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the console actions that block a certificate or override a quota, using a real store. The namespace alpha has a
 * configured quota of 20 nodes.
 */
class AdmissionFacadeTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NodeCaller NODE = new NodeCaller(ALPHA, NodeId.of(7));
    private static final Actor ANA = new Actor("ana", "10.4.7.2", List.of());
    private static final MemberCertificate CERTIFICATE = new MemberCertificate("alpha/node/7", "1F:2E");

    @TempDir
    private Path dir;

    private final List<String> notifications = new ArrayList<>();
    private SqliteRecordStore store;
    private CertificateBlocklist blocks;
    private NamespaceQuotas quotas;
    private AdmissionFacade admission;

    @BeforeEach
    void open() throws IOException {
        quotas = TestQuotas.of(Map.of(ALPHA, TestSettings.DEFAULTS));
        store = SqliteRecordStore.open(dir);
        blocks = new CertificateBlocklist(store, quotas.budget());
        blocks.onChange(namespace -> notifications.add(namespace + " " + blocks.contains(NODE, "1f2e")));
        admission = facade(blocks);
    }

    private AdmissionFacade facade(CertificateBlocklist blocklist) {
        return new AdmissionFacade(
                blocklist, new Object(), quotas, Clock.systemUTC(), RoleBindings.everywhere(Role.ADMINISTRATOR));
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private void restart() throws IOException {
        close();
        open();
    }

    @Test
    void aBlock_appliesBeforeListenersRun_andSurvivesRestartsUntilRemoved() throws Exception {
        admission.block(ANA, CERTIFICATE, "stolen");
        assertThat(notifications).containsExactly("alpha true");
        assertThat(blocks.contains(NODE, "1f2f")).isFalse();
        assertThat(blocks.contains(new NodeCaller(ALPHA, NodeId.of(8)), "1f2e")).isFalse();

        restart();
        assertThat(blocks.contains(NODE, "1f2e")).isTrue();
        assertThat(admission.blocks()).singleElement().satisfies(stored -> {
            assertThat(stored.certificate()).isEqualTo(CERTIFICATE);
            assertThat(stored.by()).isEqualTo("ana");
            assertThat(stored.reason()).isEqualTo("stolen");
        });
        assertRefused("the certificate was already blocked by ana", () -> admission.block(ANA, CERTIFICATE, "again"));

        CertificateBlock block = admission.blocks().get(0);
        admission.unblock(ANA, block);
        assertThat(notifications).last().isEqualTo("alpha false");
        restart();
        assertThat(admission.blocks()).isEmpty();
        assertConflict(() -> admission.unblock(ANA, block));
    }

    @Test
    void blocksOfNodeZeroAndOfReaders_areStored() throws Exception {
        for (String member : List.of("alpha/node/0", "alpha/reader/prometheus")) {
            MemberCertificate certificate = new MemberCertificate(member, "1f");
            admission.block(ANA, certificate, "stolen");
        }
        admission.block(ANA, CERTIFICATE, "stolen");

        restart();
        assertThat(admission.blocks()).hasSize(3);
    }

    @Test
    void blocks_requireAKnownNamespace_andAreLimited() throws Exception {
        assertRefused(
                "there is no namespace named alhpa",
                () -> admission.block(ANA, new MemberCertificate("alhpa/node/7", "1f"), "typo"));
        AdmissionFacade diskless = facade(new CertificateBlocklist(new DisklessStore(), quotas.budget()));
        for (int serial = 1; serial <= AdmissionFacade.MAX_BLOCKS; serial++) {
            diskless.block(ANA, new MemberCertificate("alpha/node/7", Integer.toHexString(serial)), "many");
        }
        MemberCertificate another = new MemberCertificate("alpha/node/8", "1f2e");
        assertRefused("revoke this certificate in the namespace's CRL", () -> diskless.block(ANA, another, "one more"));
    }

    /** A store that discards all writes, so that the test does not wait for the disk. */
    private static final class DisklessStore implements RecordStore {
        @Override
        public Map<String, String> all(Kind kind, Listener listener) {
            return Map.of();
        }

        @Override
        public @Nullable String get(Kind kind, String key) {
            return null;
        }

        @Override
        public boolean commit(List<Change> changes) {
            return true;
        }
    }

    @Test
    void aGatewayWithAStaleCache_cannotOverwriteABlock() throws Exception {
        AdmissionFacade stale = facade(new CertificateBlocklist(store, quotas.budget()));
        admission.block(ANA, CERTIFICATE, "stolen");
        assertConflict(() -> stale.block(ANA, CERTIFICATE, "lost"));

        CertificateBlock first = admission.blocks().get(0);
        admission.unblock(ANA, first);
        admission.block(ANA, CERTIFICATE, "stolen again");
        assertConflict(() -> stale.unblock(ANA, first));
        restart();
        assertThat(blocks.contains(NODE, "1f2e")).isTrue();
    }

    @Test
    void aUserWhoseAccountWasJustRemoved_changesNothing() {
        Actor removed = new Actor("bob", "", List.of(Change.check(Kind.ACCOUNT, "bob", "{}")));
        assertConflict(() -> admission.block(removed, CERTIFICATE, "too late"));
    }

    private static void assertConflict(Action action) {
        assertThatThrownBy(action::run).isInstanceOf(WriteConflictException.class);
    }

    private interface Action {
        void run() throws IOException, ChangeRefusedException;
    }

    private static void assertRefused(String expectedMessage, Action action) {
        assertThatThrownBy(action::run)
                .isInstanceOf(ChangeRefusedException.class)
                .hasMessageStartingWith("Nothing was changed: ")
                .hasMessageContaining(expectedMessage);
    }

    @Test
    void i4_blocks_areCharged_butTheFirstAreNeverRefused() throws Exception {
        quotas = new NamespaceQuotas(Map.of(ALPHA, TestSettings.DEFAULTS), new GatewayBudget(0, 0));
        AdmissionFacade full = facade(new CertificateBlocklist(new DisklessStore(), quotas.budget()));
        for (int serial = 1; serial <= AdmissionFacade.GUARANTEED_BLOCKS; serial++) {
            full.block(ANA, new MemberCertificate("alpha/node/7", Integer.toHexString(serial)), "many");
        }

        assertRefused("memory budget", () -> full.block(ANA, CERTIFICATE, "one more"));
        for (CertificateBlock block : full.blocks()) {
            full.unblock(ANA, block);
        }
        assertThat(quotas.budget().memory().claimed()).isZero();
    }
}
