package io.rollcall.server.admin.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.admin.TestBackend;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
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
import io.rollcall.server.tenant.authority.ManagedNamespaces;
import io.rollcall.server.tenant.blocklist.CertificateBlock;
import io.rollcall.server.tenant.blocklist.CertificateBlocklist;
import io.rollcall.server.tenant.blocklist.MemberCertificate;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the console actions that block a certificate or override a quota, using a real store. The namespace alpha has a
 * configured quota of 20 nodes.
 */
class SecurityFacadeTest {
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
    private SecurityFacade admission;

    @BeforeEach
    void open() throws IOException {
        quotas = TestQuotas.of(Map.of(ALPHA, TestSettings.DEFAULTS));
        store = SqliteRecordStore.open(dir);
        blocks = new CertificateBlocklist(store, quotas.budget());
        blocks.onChange(namespace -> notifications.add(namespace + " " + blocks.contains(NODE, "1f2e")));
        admission = facade(blocks);
    }

    private SecurityFacade facade(CertificateBlocklist blocklist) throws IOException {
        Clock clock = Clock.systemUTC();
        Namespaces namespaces = new Namespaces(store, (_, _, _) -> {}, quotas.budget(), clock);
        ManagedNamespaces managed =
                new ManagedNamespaces(namespaces, Optional.empty(), () -> "", new SecureRandom(), clock);
        EnrollmentState state = new EnrollmentState(managed, null, null, null, null);
        return new SecurityFacade(AdminFacade.Factory.of(TestBackend.of(blocklist, quotas, state, clock))
                .forRoles(RoleBindings.everywhere(Role.ADMINISTRATOR)));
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

        CertificateBlock block = admission.blocks().getFirst();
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
        SecurityFacade diskless = facade(new CertificateBlocklist(new DisklessStore(), quotas.budget()));
        for (int serial = 1; serial <= SecurityFacade.MAX_BLOCKS; serial++) {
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
        SecurityFacade stale = facade(new CertificateBlocklist(store, quotas.budget()));
        admission.block(ANA, CERTIFICATE, "stolen");
        assertConflict(() -> stale.block(ANA, CERTIFICATE, "lost"));

        CertificateBlock first = admission.blocks().getFirst();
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
        SecurityFacade full = facade(new CertificateBlocklist(new DisklessStore(), quotas.budget()));
        for (int serial = 1; serial <= SecurityFacade.GUARANTEED_BLOCKS; serial++) {
            full.block(ANA, new MemberCertificate("alpha/node/7", Integer.toHexString(serial)), "many");
        }

        assertRefused("memory budget", () -> full.block(ANA, CERTIFICATE, "one more"));
        for (CertificateBlock block : full.blocks()) {
            full.unblock(ANA, block);
        }
        assertThat(quotas.budget().memory().claimed()).isZero();
    }
}
