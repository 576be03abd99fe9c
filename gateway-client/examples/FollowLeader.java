import io.rollcall.client.*;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;

/** Follows the leader and calls each peer over mutual TLS: FollowLeader.java GATEWAY CREDENTIALS */
public class FollowLeader {
    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler(GatewayClient::exitWithFailure);
        GatewayClient client = GatewayClient.builder()
                .target(args[0])
                .credentials(NodeCredentials.fromDirectory(Path.of(args[1])))
                .build();
        Runtime.getRuntime().addShutdownHook(new Thread(client::close)); // Deregisters the node.
        PeerTls tls = client.peerTls();
        var server = (SSLServerSocket) tls.sslContext().getServerSocketFactory().createServerSocket(0);
        server.setNeedClientAuth(true);
        Thread acceptor = new Thread(() -> serve(tls, server));
        acceptor.setDaemon(true);
        acceptor.start();

        ClusterMember member = client.join(NodeDescription.of(client.localAddress(), server.getLocalPort()));
        member.start(start -> {
            // Rollcall does not elect leaders. Here, the creator of the cluster leads it, and has no successor.
            // A real cluster runs an election, such as Raft's, and reports each winner with its term.
            if (start.bootstrap()) {
                member.reportLeader(member.nodeId(), OptionalLong.of(1));
            }
        });
        member.awaitView(view -> view.find(member.nodeId()).isPresent(), Duration.ofMinutes(1));
        while (!member.state().isTerminal()) {
            ClusterView view = member.view().orElseThrow(); // It remains available while the gateway is down.
            String leader = view.leader().map(node -> "node " + node.id()).orElse("none");
            System.out.println("leader: " + leader);
            for (Node node : view.readyMembers()) {
                if (node.id() != member.nodeId()) {
                    System.out.println("peer " + node.id() + " at " + node.address() + ": " + call(tls, node));
                }
            }
            Thread.sleep(1000);
        }
        if (member.state() != SessionState.CLOSED) {
            throw new IllegalStateException("the session has ended: " + member.state());
        }
    }

    static void serve(PeerTls tls, SSLServerSocket server) {
        while (true) {
            try (SSLSocket socket = (SSLSocket) server.accept()) {
                socket.setSoTimeout(2000);
                int caller = tls.nodeId(socket.getSession()).orElseThrow();
                socket.getOutputStream().write(("hello, node " + caller).getBytes());
            } catch (IOException e) {
                System.err.println("a connection has failed: " + e);
            }
        }
    }

    static String call(PeerTls tls, Node node) {
        var sockets = tls.onlyNode(node.id()).sslContext().getSocketFactory();
        try (Socket socket = sockets.createSocket()) {
            socket.setSoTimeout(2000);
            socket.connect(new InetSocketAddress(node.host(), node.port()), 2000);
            return new String(socket.getInputStream().readNBytes(100));
        } catch (IOException e) { // A listed peer may have just failed.
            return e.toString();
        }
    }
}
