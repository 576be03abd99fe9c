#!/usr/bin/env bash
# This script tests ManagedChannel.enterIdle() in io.grpc:grpc-core 1.83.1. A client that has its own retry logic can
# call this method after each failed call, so that the next call connects without waiting for gRPC's backoff.
#
# Expected: an idle channel opens no connection until the next call. The Javadoc says that the method tears down the
# load balancer, and that new calls "trigger creation of a new connection".
# Observed: each discarded subchannel keeps reconnecting for another 5 s. If the server returns in that time, the idle
# channel opens one connection for each recent failure, and never uses these connections.
# Workaround: shut down the channel and create a new one.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars io.grpc:grpc-netty-shaded:1.83.1

cat >Seen.java <<'END'
import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;

public class Seen {
    public static void main(String[] args) throws Exception {
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0]));
        for (String method : new String[] {"shutdown", "enterIdle"}) {
            ManagedChannel channel = dial(address);
            for (int i = 0; i < 5; i++) {
                while (channel.getState(true) != ConnectivityState.TRANSIENT_FAILURE) {
                    Thread.sleep(10);
                }
                if (method.equals("shutdown")) {
                    channel.shutdown();
                    channel = dial(address);
                } else {
                    channel.enterIdle();
                }
                while (channel.getState(false) != ConnectivityState.IDLE) {
                    Thread.sleep(10);
                }
            }
            AtomicInteger connections = new AtomicInteger();
            Server server = NettyServerBuilder.forAddress(address)
                    .addTransportFilter(new ServerTransportFilter() {
                        @Override
                        public Attributes transportReady(Attributes attributes) {
                            connections.incrementAndGet();
                            return attributes;
                        }
                    })
                    .build()
                    .start();
            Thread.sleep(6000);
            System.out.printf("%s after each of 5 failures: the channel is %s, and the server accepted %s connections%n",
                    method, channel.getState(false), connections);
            channel.shutdownNow();
            server.shutdownNow().awaitTermination();
        }
    }

    private static ManagedChannel dial(InetSocketAddress address) {
        return NettyChannelBuilder.forAddress(address).usePlaintext().build();
    }
}
END
expect "$(java -cp 'lib/*' Seen.java "$(free_ports 1)" 2>java.log)" <<'END'
shutdown after each of 5 failures: the channel is IDLE, and the server accepted 0 connections
enterIdle after each of 5 failures: the channel is IDLE, and the server accepted 5 connections
END
