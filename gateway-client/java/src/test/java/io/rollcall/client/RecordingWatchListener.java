package io.rollcall.client;

import io.rollcall.client.internal.connection.Replies;
import io.rollcall.v1.WatchChange;
import io.rollcall.v1.WatchChanges;
import io.rollcall.v1.WatchNodesResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A watch listener that records its callbacks. As the client's interceptor, it also sees what each view came from. */
final class RecordingWatchListener implements WatchListener, ReplyTap {
    final List<String> callbacks = new CopyOnWriteArrayList<>();
    final List<ClusterView> views = new CopyOnWriteArrayList<>();
    final List<WatchChange> changes = new CopyOnWriteArrayList<>();
    final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final Map<Revision, WatchChanges> received = new ConcurrentHashMap<>();

    @Override
    public void onReply(Object reply) {
        if (reply instanceof WatchNodesResponse message && (message.hasChanges() || message.hasSnapshot())) {
            received.put(Replies.revision(message), message.getChanges());
        }
    }

    @Override
    public void viewChanged(ClusterView view) {
        threads.add(Thread.currentThread());
        views.add(view);
        List<WatchChange> applied = received.getOrDefault(view.revision(), WatchChanges.getDefaultInstance())
                .getChangesList();
        changes.addAll(applied);
        callbacks.add((applied.isEmpty() ? "snapshot at " : "changed to ")
                + view.revision().number());
    }

    @Override
    public void outage(GatewayException cause) {
        callbacks.add("outage " + cause.code());
    }

    @Override
    public void recovered() {
        callbacks.add("recovered");
    }

    List<Long> revisions() {
        return changes.stream().map(WatchChange::getRevision).toList();
    }
}
