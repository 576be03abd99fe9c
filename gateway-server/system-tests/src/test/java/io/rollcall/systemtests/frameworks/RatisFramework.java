package io.rollcall.systemtests.frameworks;

import io.rollcall.ratis.RatisMember;
import io.rollcall.testing.TestPorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.TimeDuration;

/** Runs a Ratis member that replicates a list of strings. A member keeps its port until {@link #move} is called. */
final class RatisFramework implements Framework {
    @Override
    public Running start(int id, Map<String, String> settings, Path storage) throws Exception {
        return new Running(RatisMember.start(properties(settings, storage), _ -> new Values()));
    }

    @Override
    public void reservePort(Path storage) {
        try {
            port(storage);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static RaftProperties properties(Map<String, String> settings, Path storage) throws IOException {
        RaftProperties properties = new RaftProperties();
        settings.forEach((name, value) -> properties.set("rollcall." + name, value));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, port(storage));
        RaftServerConfigKeys.setStorageDir(properties, List.of(storage.toFile()));
        // With the default of 150 ms, a busy test machine would hold elections all the time.
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(
                properties, TimeDuration.valueOf(150, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(
                properties, TimeDuration.valueOf(300, TimeUnit.MILLISECONDS));
        return properties;
    }

    /** Gives the member with this storage a new port at its next start. */
    static void move(Path storage) throws IOException {
        Files.deleteIfExists(portFile(storage));
    }

    static int port(Path storage) throws IOException {
        Path file = portFile(storage);
        if (!Files.exists(file)) {
            Files.writeString(file, Integer.toString(TestPorts.reserve()));
        }
        return Integer.parseInt(Files.readString(file));
    }

    private static Path portFile(Path storage) {
        return storage.resolveSibling(storage.getFileName() + ".port");
    }

    record Running(RatisMember ratis) implements Member {
        /** Returns the peer in the log's first configuration, because the group id depends only on the epoch. */
        @Override
        public String clusterId() {
            try {
                return ratis.division()
                        .getRaftLog()
                        .get(0)
                        .getConfigurationEntry()
                        .getPeers(0)
                        .getId()
                        .toStringUtf8();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public int memberCount() {
            return ratis.division().getRaftConf().getCurrentPeers().size();
        }

        @Override
        public boolean isLeader() {
            return ratis.division().getInfo().isLeaderReady();
        }

        @Override
        public void serve() throws IOException {
            write(PAYLOAD);
        }

        void write(String value) throws IOException {
            RaftClientReply reply = ratis.client().io().send(Message.valueOf(value));
            if (!reply.isSuccess()) {
                throw reply.getException();
            }
        }

        /** Returns the values that this member's own state machine has applied. */
        List<String> values() {
            return ((Values) ratis.division().getStateMachine()).applied;
        }

        @Override
        public void close() {
            ratis.close();
        }
    }

    private static class Values extends BaseStateMachine {
        final List<String> applied = new CopyOnWriteArrayList<>();

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            LogEntryProto entry = transaction.getLogEntry();
            applied.add(entry.getStateMachineLogEntry().getLogData().toStringUtf8());
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
    }

    /** Also writes and loads snapshots. Ratis then purges the log, so {@link Running#clusterId} cannot be used. */
    static final class SnapshotValues extends Values {
        private final SimpleStateMachineStorage snapshots = new SimpleStateMachineStorage();

        @Override
        public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
            super.initialize(server, group, storage);
            snapshots.init(storage);
            reinitialize();
        }

        @Override
        public void pause() {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }

        @Override
        public void reinitialize() throws IOException {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            SingleFileSnapshotInfo snapshot = snapshots.loadLatestSnapshot();
            if (snapshot != null) {
                applied.clear();
                applied.addAll(Files.readAllLines(snapshot.getFile().getPath()));
                setLastAppliedTermIndex(snapshot.getTermIndex());
            }
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }

        @Override
        public long takeSnapshot() throws IOException {
            TermIndex last = getLastAppliedTermIndex();
            File file = snapshots.getSnapshotFile(last.getTerm(), last.getIndex());
            Files.write(file.toPath(), applied);
            MD5FileUtil.computeAndSaveMd5ForFile(file);
            snapshots.loadLatestSnapshot();
            return last.getIndex();
        }

        @Override
        public StateMachineStorage getStateMachineStorage() {
            return snapshots;
        }
    }
}
