package io.rollcall.cli;

import io.rollcall.client.internal.connection.NettyChannels;

/**
 * Stops the threads that wait for sockets, so that the JVM exits sooner. HotSpot delays its exit by 300 ms if any
 * thread is in native code, and that would be a quarter of a short command's run time.
 */
final class NetworkThreads {
    private NetworkThreads() {}

    /** Stops the network threads of the whole JVM. Call this method only just before the JVM exits. */
    static void stop() {
        NettyChannels.stop();
    }
}
