package io.rollcall.server.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.adminui.ConsoleActions.ActionRefusedException;
import io.rollcall.adminui.ConsoleActions.Actor;
import io.rollcall.adminui.ConsoleAdmission.MemberCertificate;
import io.rollcall.adminui.ConsoleAdmission.QuotaChange;
import io.rollcall.adminui.ConsoleStore;
import io.rollcall.server.config.Setting;
import io.rollcall.server.config.Settings;
import io.rollcall.server.config.TestSettings;
import io.rollcall.server.identity.Caller.NodeCaller;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.quota.NamespaceQuotas;
import io.rollcall.server.store.SqliteConsoleStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What administrators decide, over a real store; alpha is configured with 20 nodes. */
class AdmissionConsoleTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NodeCaller NODE = new NodeCaller(ALPHA, NodeId.of(7));
    private static final Actor ANA = new Actor("ana", "10.4.7.2");
    private static final MemberCertificate CERTIFICATE = new MemberCertificate("alpha/node/7", "1F:2E");

    @TempDir
    private Path dir;

    private final List<String> heard = new ArrayList<>();
    private SqliteConsoleStore store;
    private StoredCertificateBlocks blocks;
    private StoredQuotaOverrides overrides;
    private NamespaceQuotas quotas;
    private AdmissionConsole admission;

    @BeforeEach
    void open() throws IOException {
        store = SqliteConsoleStore.open(dir);
        blocks = new StoredCertificateBlocks(store);
        blocks.onChange(namespace -> heard.add(namespace + " " + blocks.contains(NODE, "1f2e")));
        overrides = new StoredQuotaOverrides(store);
        quotas = new NamespaceQuotas(Map.of(ALPHA, nodes(20)), overrides);
        overrides.onChange(namespace -> quotas.refresh());
        admission = new AdmissionConsole(blocks, overrides, quotas, Clock.systemUTC());
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private void restart() throws IOException {
        close();
        open();
    }

    private static Settings nodes(int most) {
        return TestSettings.INITIAL.with(Setting.QUOTA_NODES, most);
    }

    private int mostNodes() {
        return quotas.of(ALPHA).get(Setting.QUOTA_NODES);
    }

    @Test
    void aBlock_isInForceWhenItIsHeardOf_andAfterARestart_untilItIsLifted() throws Exception {
        admission.block(ANA, CERTIFICATE, "stolen");
        assertThat(heard).containsExactly("alpha true");
        assertThat(blocks.contains(NODE, "1f2f")).isFalse();
        assertThat(blocks.contains(new NodeCaller(ALPHA, NodeId.of(8)), "1f2e")).isFalse();

        restart();
        assertThat(blocks.contains(NODE, "1f2e")).isTrue();
        assertThat(admission.blocks()).singleElement().satisfies(block -> {
            assertThat(block.certificate()).isEqualTo(CERTIFICATE);
            assertThat(block.by()).isEqualTo("ana");
            assertThat(block.because()).isEqualTo("stolen");
        });
        assertRefused("it is blocked already, by ana", () -> admission.block(ANA, CERTIFICATE, "again"));

        admission.unblock(CERTIFICATE);
        assertThat(heard).last().isEqualTo("alpha false");
        restart();
        assertThat(admission.blocks()).isEmpty();
        assertRefused("it is not blocked", () -> admission.unblock(CERTIFICATE));
    }

    @Test
    void blocks_areOfKnownNamespaces_andLimited() throws Exception {
        assertRefused(
                "there is no namespace alhpa",
                () -> admission.block(ANA, new MemberCertificate("alhpa/node/7", "1f"), "typo"));
        AdmissionConsole quick = new AdmissionConsole(
                new StoredCertificateBlocks(new DisklessStore()), overrides, quotas, Clock.systemUTC());
        for (int serial = 1; serial <= AdmissionConsole.MOST_BLOCKS; serial++) {
            quick.block(ANA, new MemberCertificate("alpha/node/7", Integer.toHexString(serial)), "many");
        }
        MemberCertificate another = new MemberCertificate("alpha/node/8", "1f2e");
        assertRefused("use the namespace's revocation list", () -> quick.block(ANA, another, "one more"));
    }

    /** Takes any number of records without waiting for a disk. */
    private static final class DisklessStore implements ConsoleStore {
        @Override
        public Map<String, String> all(Kind kind, Listener listener) {
            return Map.of();
        }

        @Override
        public void put(Kind kind, String key, String json) {}

        @Override
        public void remove(Kind kind, String key) {}
    }

    /** Planted bug: a reload of the configuration forgets what was changed. */
    @Test
    void aChangedQuota_holds_acrossRestartsAndReloads_untilItIsRestored() throws Exception {
        admission.changeQuota(ANA, "alpha", "quota-nodes", "5", "a pilot");
        assertThat(mostNodes()).isEqualTo(5);
        assertThat(quotas.of(ALPHA).get(Setting.QUOTA_READS)).isEqualTo(500);
        quotas.replace(Map.of(ALPHA, nodes(30)));
        assertThat(mostNodes()).isEqualTo(5);
        assertThat(quotas.configured(ALPHA).get(Setting.QUOTA_NODES)).isEqualTo(30);
        restart();
        assertThat(mostNodes()).isEqualTo(5);

        admission.restoreQuota("alpha", "quota-nodes");
        assertThat(mostNodes()).isEqualTo(20);
        restart();
        assertThat(mostNodes()).isEqualTo(20);
        assertRefused("the configured value is in force", () -> admission.restoreQuota("alpha", "quota-nodes"));
    }

    @Test
    void whatTheConfigurationRefuses_isRefusedWithTheSameWords() throws Exception {
        assertRefused(
                "quota-nodes: '0' (expected a number in 1..10000000)",
                () -> admission.changeQuota(ANA, "alpha", "quota-nodes", "0", ""));
        assertRefused(
                "quota-unread: '64' (expected a size such as 64KiB or 16MiB)",
                () -> admission.changeQuota(ANA, "alpha", "quota-unread", "64", ""));
        assertRefused("there is no quota port", () -> admission.changeQuota(ANA, "alpha", "port", "1", ""));
        assertThat(mostNodes()).isEqualTo(20);
    }

    @Test
    void aStoredValueThatIsNotPossibleAnyMore_leavesTheConfiguredOne() throws Exception {
        overrides.put(new QuotaChange("alpha", "quota-nodes", "1000000000000", "ana", Instant.EPOCH, ""));
        overrides.put(new QuotaChange("alpha", "quota-reads", "7", "ana", Instant.EPOCH, ""));
        assertThat(mostNodes()).isEqualTo(20);
        assertThat(quotas.of(ALPHA).get(Setting.QUOTA_READS)).isEqualTo(7);
    }

    private interface Action {
        void run() throws IOException, ActionRefusedException;
    }

    private static void assertRefused(String why, Action action) {
        assertThatThrownBy(action::run)
                .isInstanceOf(ActionRefusedException.class)
                .hasMessageStartingWith("Nothing was changed: ")
                .hasMessageContaining(why);
    }
}
