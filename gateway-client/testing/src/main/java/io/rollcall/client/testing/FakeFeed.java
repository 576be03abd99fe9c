package io.rollcall.client.testing;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.rollcall.v1.WatchChange;
import io.rollcall.v1.WatchChanges;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import io.rollcall.v1.WatchProgress;
import io.rollcall.v1.WatchResync;
import io.rollcall.v1.WatchSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Delivers changes to the fake gateway's watchers, and keeps a history of changes so that a watcher can resume after
 * reconnecting. Callers must hold the {@link FakeNamespace}'s monitor.
 */
final class FakeFeed {

    private final Set<ServerCallStreamObserver<WatchNodesResponse>> watchers = ConcurrentHashMap.newKeySet();
    /** The retained messages, oldest first. Each message contains one change. */
    private final List<WatchNodesResponse> history = new ArrayList<>();

    private boolean shouldSkipNext;

    void add(WatchChange change, WatchNodesResponse header) {
        WatchNodesResponse message = header.toBuilder()
                .setChanges(WatchChanges.newBuilder().addChanges(change))
                .build();
        history.add(message);
        if (shouldSkipNext) {
            shouldSkipNext = false;
            return;
        }
        watchers.forEach(watcher -> watcher.onNext(message));
    }

    /**
     * Adds a watcher, and sends it either the changes that it missed or a snapshot.
     *
     * @param parts a snapshot of the current state, split into parts that are sent as separate messages
     * @param header the template for each message. It contains only the current revision and the age of the gateway's
     *     state.
     */
    void watch(
            WatchNodesRequest request,
            ServerCallStreamObserver<WatchNodesResponse> watcher,
            List<WatchSnapshot> parts,
            WatchNodesResponse header) {
        watcher.setOnCancelHandler(() -> watchers.remove(watcher));
        watchers.add(watcher);
        if (request.hasAfterRevision() && canResume(request, header)) {
            history.stream()
                    .filter(message -> message.getRevision() > request.getAfterRevision())
                    .forEach(message -> watcher.onNext(message.toBuilder()
                            .setStateAgeMs(header.getStateAgeMs())
                            .build()));
            watcher.onNext(progress(header));
            return;
        }
        if (request.hasAfterRevision()) {
            watcher.onNext(header.toBuilder()
                    .setResync(WatchResync.newBuilder().setReason("the requested revision is not retained"))
                    .build());
        }
        parts.forEach(
                part -> watcher.onNext(header.toBuilder().setSnapshot(part).build()));
    }

    void sendProgress(WatchNodesResponse header) {
        watchers.forEach(watcher -> watcher.onNext(progress(header)));
    }

    private static WatchNodesResponse progress(WatchNodesResponse header) {
        return header.toBuilder()
                .setProgress(WatchProgress.getDefaultInstance())
                .build();
    }

    private boolean canResume(WatchNodesRequest request, WatchNodesResponse header) {
        long oldest =
                history.isEmpty() ? header.getRevision() : history.getFirst().getRevision() - 1;
        return request.getRegistryId().equals(header.getRegistryId())
                && request.getAfterRevision() >= oldest
                && request.getAfterRevision() <= header.getRevision()
                && history.stream()
                        .filter(message -> message.getRevision() == request.getAfterRevision())
                        .allMatch(message -> request.getBranch() == 0 || message.getBranch() == request.getBranch());
    }

    List<WatchNodesResponse> history() {
        return List.copyOf(history);
    }

    void restore(List<WatchNodesResponse> earlier) {
        history.clear();
        history.addAll(earlier);
    }

    void skipNext() {
        shouldSkipNext = true;
    }

    void compact() {
        history.clear();
    }

    void breakAll() {
        List.copyOf(watchers).forEach(watcher -> {
            watchers.remove(watcher);
            watcher.onError(Status.UNAVAILABLE
                    .withDescription("the fake gateway broke the stream")
                    .asRuntimeException());
        });
    }
}
