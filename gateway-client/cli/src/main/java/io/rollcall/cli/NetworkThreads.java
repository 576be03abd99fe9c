package io.rollcall.cli;

import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import java.util.Set;

/**
 * Stops the threads that wait for sockets. HotSpot delays its exit by 300 ms while any thread is in native code, which
 * is a quarter of a short command's time.
 */
final class NetworkThreads {
    private NetworkThreads() {}

    /** Affects the whole JVM, so call this only just before it exits. */
    static void stop() {
        Set<Thread> threads = Thread.getAllStackTraces().keySet();
        // Java 17's HttpClient cannot be closed.
        threads.stream()
                .filter(thread -> thread.getName().endsWith("-SelectorManager"))
                .forEach(Thread::interrupt);
        // gRPC keeps its shared event loops for a second after the last channel has closed.
        if (threads.stream().anyMatch(thread -> thread.getName().contains("-worker-ELG-"))) {
            var transports = InternalNettyChannelBuilder.buildTransportFactory(
                    NettyChannelBuilder.forTarget("unused").usePlaintext());
            ((EventLoopGroup) transports.getScheduledExecutorService()).shutdownGracefully();
        }
    }
}
