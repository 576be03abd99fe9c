package io.rollcall.client;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A watch listener that records its callbacks and the threads that they run on. */
final class RecordingWatchListener implements WatchListener {

    final List<String> callbacks = new CopyOnWriteArrayList<>();
    final List<String> events = new CopyOnWriteArrayList<>();
    final List<ClusterChange> changes = new CopyOnWriteArrayList<>();
    final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    @Override
    public void snapshot(ClusterView view) {
        threads.add(Thread.currentThread());
        callbacks.add("snapshot at " + view.revision().number());
    }

    @Override
    public void changed(List<ClusterChange> received, ClusterView view) {
        threads.add(Thread.currentThread());
        changes.addAll(received);
        callbacks.add("changed to " + view.revision().number());
    }

    @Override
    public void nodeJoined(Node node) {
        events.add(node.id() + " joined");
    }

    @Override
    public void nodeLeft(Node node) {
        events.add(node.id() + " left");
    }

    @Override
    public void nodeSuspected(Node node) {
        events.add(node.id() + " suspected");
    }

    @Override
    public void leaderChanged(ClusterView view) {
        events.add(view.leader().nodeId().orElse(0) + " is leader in term "
                + view.leader().term());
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
        return changes.stream().map(ClusterChange::revision).toList();
    }
}
