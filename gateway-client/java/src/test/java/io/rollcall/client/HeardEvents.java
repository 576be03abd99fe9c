package io.rollcall.client;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes down what it hears, in words. */
final class HeardEvents implements SessionListener {

    final List<String> words = new CopyOnWriteArrayList<>();
    /** The epochs whose cluster this node was told to found. */
    final List<Long> founded = new CopyOnWriteArrayList<>();

    final AtomicInteger lost = new AtomicInteger();

    @Override
    public void registered(Registration registration) {
        words.add("registered");
    }

    @Override
    public void becameBootstrap(Registration registration) {
        founded.add(registration.epoch());
    }

    @Override
    public void heartbeatLost(GatewayException why) {
        lost.incrementAndGet();
    }

    @Override
    public void credentialsEndSoon(Path file, Instant end) {
        words.add(file.getFileName() + " ends soon");
    }

    @Override
    public void outage(GatewayException why) {
        words.add("outage " + why.code());
    }

    @Override
    public void recovered() {
        words.add("recovered");
    }

    @Override
    public void replaced() {
        words.add("replaced");
    }

    @Override
    public void removed() {
        words.add("removed");
    }
}
