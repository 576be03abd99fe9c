package io.rollcall.client;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A session listener that records its callbacks as strings. */
final class RecordingSessionListener implements SessionListener {

    final List<String> callbacks = new CopyOnWriteArrayList<>();
    /** The epochs in which this node was chosen as the bootstrap node. */
    final List<Long> bootstrapEpochs = new CopyOnWriteArrayList<>();

    @Override
    public void registered(Registration registration) {
        callbacks.add("registered");
        if (registration.bootstrap()) {
            bootstrapEpochs.add(registration.epoch());
        }
    }

    @Override
    public void leaseLost() {
        callbacks.add("lease lost");
    }

    @Override
    public void updateRefused(GatewayException cause) {
        callbacks.add("update refused");
    }

    @Override
    public void credentialsExpireSoon(Path file, Instant expiresAt) {
        callbacks.add(file.getFileName() + " expires soon");
    }

    @Override
    public void outage(GatewayException cause) {
        callbacks.add("outage " + cause.code());
    }

    @Override
    public void recovered() {
        callbacks.add("recovered");
    }

    @Override
    public void replaced() {
        callbacks.add("replaced");
    }

    @Override
    public void evicted() {
        callbacks.add("evicted");
    }

    @Override
    public void epochEnded() {
        callbacks.add("epoch ended");
    }
}
