package io.rollcall.server.store.etcd;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.etcd.RangeRequest;
import io.rollcall.server.registry.CommitInDoubtException;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.etcd.LossyEtcd.Loss;
import io.rollcall.server.store.testing.ScriptedNamespace;
import io.rollcall.server.testing.EtcdProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two gateways' stores on a real etcd: what one commits, what the other is told, and who may commit at all. */
class EtcdSharingTest {
    /** More attempts than a commit makes before it is in doubt. */
    private static final int MANY = 60;

    @TempDir
    private static Path files;

    /** Not the shared etcd, because one test compacts it. */
    private static EtcdProcess process;

    @TempDir
    private Path dir;

    private final String prefix = "/" + UUID.randomUUID() + "/";
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final ScriptedNamespace alpha = new ScriptedNamespace("alpha");

    @BeforeAll
    static void start() throws IOException {
        process = EtcdProcess.start(files, 1);
    }

    @AfterAll
    static void stop() {
        if (process != null) {
            process.close();
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.add(0, resource);
        return resource;
    }

    private LossyEtcd etcd() {
        return open(new LossyEtcd(EtcdStoreTest.client(process)));
    }

    private OpenStore store(Etcd etcd, String gateway) throws IOException {
        return open(new OpenStore(etcd, prefix, Files.createDirectories(dir.resolve(gateway))));
    }

    private StoredNamespace stored() throws IOException {
        return Objects.requireNonNull(
                Snapshot.read(etcd(), new EtcdKeys(prefix)).namespaces().get(alpha.name()));
    }

    /** The script's state is there, read by a gateway that has not begun a branch yet. */
    private void requireState(StoredNamespace found) {
        assertThat(found.state().startedAs(alpha.state().branch())).isEqualTo(alpha.state());
    }

    private void startOn(OpenStore store) {
        alpha.startAs(store.branch());
    }

    @Test
    void d1_whateverGetsLost_aCommitTakesEffectOnce() throws Exception {
        LossyEtcd etcd = etcd();
        OpenStore first = store(etcd, "a").awaitTenure();
        startOn(first);
        Random random = new Random(5);
        List<LogEntry> committed = new ArrayList<>();
        for (int commit = 0; commit < 30; commit++) {
            for (int lost = random.nextInt(3); lost > 0; lost--) {
                etcd.lose(random.nextBoolean() ? Loss.REQUEST : Loss.REPLY);
            }
            NamespaceChanges changes = alpha.changeAtRandom(random, 3).take();
            first.store.commit(List.of(changes));
            committed.addAll(changes.entries());
        }
        requireState(stored());
        assertThat(stored().history()).isEqualTo(committed);
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void d1_aCommitInDoubt_isSettled_andTookEffectOnce(Loss loss) throws Exception {
        LossyEtcd etcd = etcd();
        OpenStore first = store(etcd, "a").awaitTenure();
        startOn(first);
        for (int lost = 0; lost < MANY; lost++) {
            etcd.lose(loss);
        }
        NamespaceChanges changes = alpha.register(1, 11).take();
        assertThatThrownBy(() -> first.store.commit(List.of(changes)))
                .isInstanceOf(CommitInDoubtException.class)
                .hasMessageContaining("see whether most of its members run");
        assertThat(first.store.settle()).isTrue();
        first.store.commit(List.of(alpha.register(2, 21).take()));
        requireState(stored());
        assertThat(stored().history()).hasSize(2);
    }

    @Test
    void b1_aSecondClaim_fencesTheFirst_thatDoesNotKnow() throws Exception {
        LossyEtcd etcd = etcd();
        OpenStore first = store(etcd, "a").awaitTenure();
        startOn(first);
        first.store.commit(List.of(alpha.register(1, 11).take()));
        ScriptedNamespace late = new ScriptedNamespace("alpha");
        late.startAs(first.branch());
        late.register(1, 11).take();
        etcd.deafen();
        first.crash(); // it keeps its claim no more, does not hear of that, and goes on committing
        etcd.revoke(etcd.range(Requests.all(new EtcdKeys(prefix).slots()).build())
                .getKvs(0)
                .getLease());
        OpenStore second = store(etcd(), "b").awaitTenure();
        assertThatThrownBy(() -> first.store.commit(List.of(late.remove(1).take())))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("the commit had no effect: another gateway decides now");
        startOn(second);
        second.store.commit(List.of(alpha.register(2, 21).take()));
        requireState(stored());
    }

    /** The audit log's disk may hang while others decide and commit. */
    @Test
    void d1_whatWasDecidedUnderAnEarlierClaim_isRefused() throws Exception {
        OpenStore first = store(etcd(), "a").awaitTenure();
        alpha.startAs(first.branch() + 1);
        assertThatThrownBy(
                        () -> first.store.commit(List.of(alpha.register(1, 11).take())))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("another gateway decides now");
    }

    /** A registry that was deleted may have had the same revisions. */
    @Test
    void w1_theHistory_isOfThisRegistryAlone() throws Exception {
        OpenStore first = store(etcd(), "a").awaitTenure();
        ScriptedNamespace deleted = new ScriptedNamespace("alpha");
        deleted.startAs(first.branch());
        first.store.commit(List.of(deleted.register(7, 1).register(8, 1).take()));
        first.close();
        process.ctl("del", "--prefix", prefix);
        OpenStore second = store(etcd(), "b").awaitTenure();
        startOn(second);
        assertThat(commitAtRandom(second, 2)).isEqualTo(stored().history());
    }

    @Test
    void w1_aFollower_isToldOfEachCommitOnce_inOrder() throws Exception {
        OpenStore first = store(etcd(), "a").awaitTenure();
        startOn(first);
        OpenStore second = store(etcd(), "b");
        List<LogEntry> committed = commitAtRandom(first, 40);
        await().until(() -> second.told.size() >= committed.size());
        assertThat(second.told).extracting(OpenStore.Told::entry).isEqualTo(committed);
        assertThat(second.told).allMatch(told -> told.branch() == first.branch());
        assertThat(second.reloads).isEmpty();
    }

    @Test
    void w1_aFollower_thatMissedACompaction_readsEverythingAgain_andGoesOn() throws Exception {
        OpenStore first = store(etcd(), "a").awaitTenure();
        startOn(first);
        LossyEtcd etcd = etcd();
        OpenStore second = store(
                etcd.beforeWatch(() -> {
                    commitAtRandom(first, 10);
                    etcd.compact(etcd.range(RangeRequest.newBuilder()
                                    .setKey(new EtcdKeys(prefix).meta())
                                    .build())
                            .getHeader()
                            .getRevision());
                }),
                "b");
        await().until(() -> !second.reloads.isEmpty());
        assertThat(second.reloads).singleElement().satisfies(namespaces -> requireState(namespaces.get(alpha.name())));
        List<LogEntry> committed = commitAtRandom(first, 10);
        await().until(() -> second.told.size() >= committed.size());
        assertThat(second.told).extracting(OpenStore.Told::entry).isEqualTo(committed);
    }

    private List<LogEntry> commitAtRandom(OpenStore store, int times) throws IOException {
        Random random = new Random(times);
        List<LogEntry> committed = new ArrayList<>();
        for (int commit = 0; commit < times; commit++) {
            NamespaceChanges changes =
                    alpha.changeAtRandom(random, 1 + random.nextInt(5)).take();
            store.store.commit(List.of(changes));
            committed.addAll(changes.entries());
        }
        return committed;
    }
}
