package io.rollcall.server.admin;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A fake {@link ConsoleActions}. Removing a node removes it from the {@link FakeBackend}. Requests to reset a
 * namespace's bootstrap state or to dismiss a gateway are only recorded in lists.
 */
final class FakeActions implements ConsoleActions {
    final List<String> resets = new CopyOnWriteArrayList<>();
    final List<String> clearedLeaders = new CopyOnWriteArrayList<>();
    final List<String> dismissed = new CopyOnWriteArrayList<>();
    private final FakeBackend backend;

    FakeActions(FakeBackend backend) {
        this.backend = backend;
    }

    @Override
    public void removeNode(Actor actor, String namespace, int node) {
        backend.change(namespace, nodes -> nodes.stream()
                .filter(candidate -> candidate.id() != node)
                .toList());
    }

    @Override
    public void resetBootstrap(Actor actor, String namespace, long epoch, boolean force, String reason)
            throws ActionRefusedException {
        if (!force) {
            throw new ActionRefusedException("Nothing was changed: nodes are still running.");
        }
        resets.add(namespace + " " + epoch + ": " + reason);
    }

    @Override
    public void dismissGateway(String id) {
        dismissed.add(id);
    }

    @Override
    public void clearLeader(Actor actor, String namespace, String reason) {
        clearedLeaders.add(namespace + ": " + reason);
    }
}
