package io.rollcall.server.api.watch;

import io.grpc.stub.ServerCallStreamObserver;
import io.rollcall.server.access.admission.CallMemory;
import io.rollcall.server.access.auth.LastHeartbeat;
import io.rollcall.server.api.registry.EncodedEntries;
import io.rollcall.server.api.registry.EncodedReply;
import io.rollcall.server.api.registry.NodeLists;
import io.rollcall.server.api.registry.RegistryMessages;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.watch.WatchSink;
import io.rollcall.v1.WatchChanges;
import io.rollcall.v1.WatchNodesResponse;
import io.rollcall.v1.WatchProgress;
import io.rollcall.v1.WatchResync;
import io.rollcall.v1.WatchSnapshot;
import java.util.List;
import java.util.OptionalInt;

/**
 * Encodes a watch stream as protobuf messages. A message holds up to {@value #MAX_MESSAGE_BYTES} bytes of nodes or
 * changes; a larger node or change is sent in a message of its own. The message size limit is well below gRPC's default
 * of 4 MiB, and minimizes what the gateway must buffer for a stalled watcher. The first message has a lower limit, so
 * that the gateway buffers even less for a client that never reads.
 */
final class WatchMessages implements WatchSink {
    private static final int MAX_MESSAGE_BYTES = 16 << 10;
    private static final int MAX_FIRST_MESSAGE_BYTES = 2 << 10;

    /**
     * The maximum number of bytes that a watch message needs in addition to the changes or the snapshot that it
     * carries.
     */
    private static final int ENVELOPE_BYTES = 128;

    private final ServerCallStreamObserver<EncodedReply> stream;
    private final WatchService service;
    private final NamespaceName namespace;
    private final CallMemory memory;
    private final LastHeartbeat lastHeartbeat;
    private boolean isFirst = true;

    WatchMessages(
            ServerCallStreamObserver<EncodedReply> stream,
            CallMemory memory,
            LastHeartbeat lastHeartbeat,
            WatchService service,
            NamespaceName namespace) {
        this.stream = stream;
        this.memory = memory;
        this.lastHeartbeat = lastHeartbeat;
        this.service = service;
        this.namespace = namespace;
    }

    @Override
    public boolean isReady() {
        return stream.isReady();
    }

    @Override
    public long nanosSinceHeartbeat(long now) {
        return lastHeartbeat.age(now);
    }

    @Override
    public void resync(String reason, NamespaceState next) {
        send(responseAt(next).setResync(WatchResync.newBuilder().setReason(reason)));
    }

    @Override
    public OptionalInt snapshot(NamespaceState state, int after) {
        RegistryMessages messages = service.lists().messages();
        WatchSnapshot.Builder fields = WatchSnapshot.newBuilder()
                .setLeader(messages.leader(state.leader()))
                .setBootstrap(messages.bootstrap(state.bootstrap()));
        int limit = maxEntryBytes(ENVELOPE_BYTES + fields.build().getSerializedSize());
        NodeLists.Part part = service.lists().part(namespace, state.nodes(), after, limit, isFirst);
        WatchSnapshot otherFields = fields.setComplete(part.isComplete()).build();
        send(EncodedReply.of(
                responseAt(state).build(), WatchNodesResponse.SNAPSHOT_FIELD_NUMBER, otherFields, part.entries()));
        return part.isComplete() ? OptionalInt.empty() : OptionalInt.of(part.lastId());
    }

    @Override
    public LogEntry changes(List<LogEntry> entries) {
        int limit = entries.size() == 1 ? maxBytes() : maxEntryBytes(ENVELOPE_BYTES);
        EncodedEntries changes = new EncodedEntries();
        LogEntry last = entries.getFirst();
        for (LogEntry entry : entries) {
            byte[] change = service.changes().encoded(namespace, entry);
            if (changes.size() > 0 && changes.size() + change.length > limit) {
                break;
            }
            changes.add(change, 0, change.length);
            last = entry;
        }
        WatchNodesResponse otherFields = service.envelope()
                .stampRevision(
                        WatchNodesResponse.newBuilder(), last.revision(), last.epoch(), branchOf(last.revision()))
                .build();
        send(EncodedReply.of(
                otherFields, WatchNodesResponse.CHANGES_FIELD_NUMBER, WatchChanges.getDefaultInstance(), changes));
        return last;
    }

    @Override
    public void progress(NamespaceState now) {
        send(responseAt(now).setProgress(WatchProgress.getDefaultInstance()));
    }

    @Override
    public void refuse(RefusedException refusal) {
        stream.onError(refusal);
    }

    /**
     * Returns the number of bytes that are available for nodes or changes in the next message. Messages get smaller as
     * the namespace approaches its quota of buffered reply bytes. All watchers of a namespace are sent the same changes
     * at the same time. If each got a full-size message, together they could exceed the quota, and the gateway would
     * close their streams.
     */
    private int maxEntryBytes(int otherBytes) {
        return memory.messageLimit(maxBytes() + otherBytes) - otherBytes;
    }

    private int maxBytes() {
        return isFirst ? MAX_FIRST_MESSAGE_BYTES : MAX_MESSAGE_BYTES;
    }

    private void send(WatchNodesResponse.Builder message) {
        send(EncodedReply.of(message.build()));
    }

    private void send(EncodedReply message) {
        isFirst = false;
        stream.onNext(message);
    }

    private WatchNodesResponse.Builder responseAt(NamespaceState state) {
        return service.envelope().stamp(WatchNodesResponse.newBuilder(), state);
    }

    /**
     * Returns the ID of the branch of the revision history (like a PostgreSQL timeline) to which a revision belongs.
     * The branch is looked up in the namespace's current state. That state is never older than {@code revision},
     * because a change is applied to the state before it is sent to watchers.
     */
    private long branchOf(long revision) {
        return service.registry()
                .find(namespace)
                .map(it -> it.state().branchOf(revision))
                .orElse(0L);
    }
}
