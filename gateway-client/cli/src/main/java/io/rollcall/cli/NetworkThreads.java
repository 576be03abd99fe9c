package io.rollcall.cli;

import io.rollcall.client.internal.connection.NettyChannels;

/**
 * Stops the threads that wait for sockets. HotSpot delays its exit by 300 ms while any thread is in native code, which
 * is a quarter of a short command's time.
 */
final class NetworkThreads {
    private NetworkThreads() {}

    /** Affects the whole JVM, so call this only just before it exits. */
    static void stop() {

        // Java 17's HttpClient cannot be closed.
        Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().endsWith("-SelectorManager"))
                .forEach(Thread::interrupt);
        NettyChannels.stop();
    }
}
