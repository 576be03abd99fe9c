#!/usr/bin/env bash
# This script tests when io.grpc:grpc-core 1.85.1 passes a request to ServerCall.Listener.onMessage, where interceptors
# authorize and count requests. The client sends one message, and half-closes the call two seconds later.
#
# Expected: the listener receives the message when it arrives, because the server has requested it.
# Observed: this holds only for a method with a client stream. For a unary or server-streaming method, the listener
# receives the message after the half-close.
# Consequence: an interceptor cannot refuse or measure such a request while the client keeps its side open.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars io.grpc:grpc-netty-shaded:1.85.1

cat >Seen.java <<'END'
import io.grpc.*;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

public class Seen {
    public static void main(String[] args) throws Exception {
        call(MethodType.CLIENT_STREAMING);
        call(MethodType.UNARY);
        call(MethodType.SERVER_STREAMING);
    }

    private static void call(MethodType type) throws Exception {
        var method = MethodDescriptor.newBuilder(new Text(), new Text()).setFullMethodName("Nodes/Get").setType(type);
        var started = new CountDownLatch(1);
        var received = new CountDownLatch(1);
        ServerCallHandler<String, String> handler = (call, headers) -> {
            call.request(2);
            started.countDown();
            return new ServerCall.Listener<>() {
                @Override
                public void onMessage(String message) {
                    received.countDown();
                }
            };
        };
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(ServerServiceDefinition.builder("Nodes").addMethod(method.build(), handler).build())
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
        // The type is not sent. Like a proxy, this client treats each call as a stream, and so flushes each message.
        var call = channel.newCall(method.setType(MethodType.BIDI_STREAMING).build(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage("node 1");
        started.await(30, TimeUnit.SECONDS);
        boolean before = received.await(2, TimeUnit.SECONDS);
        call.halfClose();
        boolean after = received.await(30, TimeUnit.SECONDS);
        System.out.printf("%s: received before the half-close: %s, after it: %s%n", type, before, after);
        channel.shutdownNow();
        server.shutdownNow().awaitTermination();
    }

    private static class Text implements MethodDescriptor.Marshaller<String> {
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes());
        }

        public String parse(InputStream stream) {
            return new java.util.Scanner(stream).nextLine();
        }
    }
}
END
expect "$(java -cp 'lib/*' Seen.java 2>java.log)" <<'END'
CLIENT_STREAMING: received before the half-close: true, after it: true
UNARY: received before the half-close: false, after it: true
SERVER_STREAMING: received before the half-close: false, after it: true
END
