#!/usr/bin/env bash
# This script tests ServerBuilder.handshakeTimeout() in io.grpc:grpc-netty-shaded 1.83.1, with a client that connects
# to a TLS port and is too slow to begin its handshake.
#
# Expected: the server waits for the configured time, whose default is two minutes.
# Observed: a timeout of 3 s applies, but with 30 s the server closes the connection after 10 s. Netty's TLS handler has
# a timeout of its own, which gRPC neither sets nor exposes.
# Workaround: none. A busy server must complete each handshake within 10 s of setting up its socket.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars io.grpc:grpc-netty-shaded:1.83.1
openssl req -x509 -nodes -newkey rsa:2048 -subj /CN=localhost -keyout key.pem -out cert.pem 2>openssl.log

cat >Seen.java <<'END'
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.File;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.TimeUnit;

public class Seen {
    public static void main(String[] args) throws Exception {
        for (int timeout : new int[] {3, 30}) {
            Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                    .useTransportSecurity(new File("cert.pem"), new File("key.pem"))
                    .handshakeTimeout(timeout, TimeUnit.SECONDS)
                    .build()
                    .start();
            long start = System.nanoTime();
            try (Socket client = new Socket("127.0.0.1", server.getPort())) {
                client.getInputStream().readAllBytes();
            }
            long from = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start) / 3 * 3;
            System.out.printf("timeout of %s s: closed after %s to %s s%n", timeout, from, from + 3);
            server.shutdownNow().awaitTermination();
        }
    }
}
END
expect "$(java -cp 'lib/*' Seen.java 2>java.log)" <<'END'
timeout of 3 s: closed after 3 to 6 s
timeout of 30 s: closed after 9 to 12 s
END
