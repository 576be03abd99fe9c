package io.rollcall.demo;

import io.rollcall.client.EpochEndedException;
import io.rollcall.ratis.RatisMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.TimeDuration;

/** A member of a Ratis group that replicates a counter. Every member increments the counter. */
final class RatisCounter implements Workload {
    /**
     * The logger of the gRPC library within Ratis, which bypasses SLF4J. It is held in a field, because a logger loses
     * its level when it is garbage collected.
     */
    private static final Logger GRPC_LOG = Logger.getLogger("org.apache.ratis.thirdparty");

    private final RatisMember member;
    private final CompletableFuture<Void> stopped;
    private String value = "unknown";

    /** Blocks until the node has created the group, has joined it, or has returned to it. */
    RatisCounter(Path credentials, String targets, int port, Path storage) throws IOException, InterruptedException {
        GRPC_LOG.setLevel(Level.SEVERE);
        RaftProperties properties = new RaftProperties();
        properties.set("rollcall.credentials", credentials.toString());
        properties.set("rollcall.targets", targets);
        properties.set("rollcall.peer-tls", "true");
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, port);
        RaftServerConfigKeys.setStorageDir(properties, List.of(storage.toFile()));
        // Raise the election timeout. The default of 150 to 300 ms would cause elections whenever the demo's many JVMs
        // keep the CPU busy.
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND.multiply(2));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_SECOND.multiply(4));
        this.member = start(properties, storage);
        this.stopped = member.stopped();
    }

    private static RatisMember start(RaftProperties properties, Path storage) throws IOException, InterruptedException {
        try {
            return RatisMember.start(properties, _ -> new Counter());
        } catch (EpochEndedException _) {
            // The storage belongs to an earlier epoch, because the namespace has been reset. The demo deletes it and
            // starts over. A real application would leave the deletion of its data to an operator.
            FileUtils.deleteFully(storage);
            return RatisMember.start(properties, _ -> new Counter());
        }
    }

    @Override
    public boolean isRunning() {
        return !stopped.isDone();
    }

    @Override
    public boolean isLeader() {
        return member.division().getInfo().isLeaderReady();
    }

    @Override
    public void step() throws IOException {
        RaftClientReply reply = member.client().io().send(Message.valueOf("increment"));
        if (!reply.isSuccess()) {
            throw reply.getException();
        }
        value = reply.getMessage().getContent().toStringUtf8();
    }

    @Override
    public String report() {
        return "the replicated counter is " + value + " (term "
                + member.division().getInfo().getCurrentTerm() + ")";
    }

    @Override
    public void close() {
        member.close();
    }

    /**
     * The state machine that holds the counter. It needs no lock, because Ratis applies the log entries on one thread.
     * It needs no file, because Ratis replays the log after a restart.
     */
    private static final class Counter extends BaseStateMachine {
        private long count;

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            LogEntryProto entry = transaction.getLogEntry();
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(Message.valueOf(Long.toString(++count)));
        }
    }
}
