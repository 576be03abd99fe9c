package io.rollcall.server.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.ByteString;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.Requests;
import io.rollcall.server.store.etcd.StoreInternals;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A snapshot of an etcd that has one member. */
public final class EtcdSnapshot {
    /** The options with which a single member starts without waiting a second for its election. */
    public static final String[] FAST_ELECTION = {"--heartbeat-interval=20", "--election-timeout=100"};

    private final EtcdProcess etcd;
    private final Path directory;
    private final Path file;

    /** @param directory the directory that was passed to {@link EtcdProcess#start} */
    public EtcdSnapshot(EtcdProcess etcd, Path directory) throws IOException, InterruptedException {
        this.etcd = etcd;
        this.directory = directory;
        this.file = directory.resolve("snapshot.db");
        etcd.ctl("snapshot", "save", file.toString());
    }

    /**
     * Restores the snapshot under a revision that is higher than etcd's current one, and restarts etcd with the same
     * address and cluster id. Uses {@code --bump-revision} if etcdutl has that option (3.5.10 and later), and otherwise
     * produces the same state with writes. etcdutl accepts the option only together with {@code --mark-compacted}.
     */
    public void restoreWithBump(boolean markCompacted) throws IOException, InterruptedException {
        long bump = touch(etcd) + 50;
        EtcdProcess.Member member = etcd.members().getFirst();
        member.kill();
        MoreFiles.deleteRecursively(directory.resolve("m0"), RecursiveDeleteOption.ALLOW_INSECURE);

        Optional<String> etcdutl = Tool.ETCDUTL.find();
        List<String> command = new ArrayList<>(List.of(
                etcdutl.orElseGet(Tool.ETCDCTL::path),
                "snapshot",
                "restore",
                file.toString(),
                "--data-dir=" + directory.resolve("m0")));
        command.addAll(member.identityOptions());
        boolean usesOption = markCompacted
                && etcdutl.isPresent()
                && run(List.of(etcdutl.get(), "snapshot", "restore", "--help")).contains("--bump-revision");
        if (usesOption) {
            command.addAll(List.of("--bump-revision=" + bump, "--mark-compacted"));
        }
        System.out.println("restoring etcd with " + command);
        run(command);
        if (!usesOption) {
            bumpWithWrites(bump, markCompacted);
        }
        member.start();
        etcd.awaitReady();
    }

    /** Runs etcd on other ports, so that no gateway sees the low revision. */
    private void bumpWithWrites(long target, boolean compact) throws IOException, InterruptedException {
        try (EtcdProcess hidden = EtcdProcess.start(directory, 1, FAST_ELECTION);
                EtcdClient client = StoreInternals.client(hidden)) {
            for (long revision = 0; revision < target; ) {
                revision = touch(client);
            }
            if (compact) {
                hidden.compact();
            }
        }
    }

    private static long touch(EtcdProcess etcd) throws IOException {
        try (EtcdClient client = StoreInternals.client(etcd)) {
            return touch(client);
        }
    }

    /** Writes an unrelated key, and returns etcd's new revision. */
    private static long touch(EtcdClient client) throws IOException {
        return client.txn(TxnRequest.newBuilder()
                        .addSuccess(Requests.put(ByteString.copyFromUtf8("bump"), ByteString.EMPTY, 0))
                        .build())
                .getHeader()
                .getRevision();
    }

    private String run(List<String> command) throws IOException, InterruptedException {
        Path log = directory.resolve("restore.log");
        int exit = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
        String output = Files.readString(log, StandardCharsets.UTF_8);
        assertThat(exit).as(output).isZero();
        return output;
    }
}
