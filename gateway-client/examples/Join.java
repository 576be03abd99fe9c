import io.rollcall.client.ClusterMember;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import java.nio.file.Path;

/** Like JoinCluster.java, but takes a credentials directory and the port to advertise as arguments. */
public class Join {
    public static void main(String[] args) throws InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler(GatewayClient::exitWithFailure);
        GatewayClient client = GatewayClient.builder()
                .target(System.getenv().getOrDefault("ROLLCALL_TARGET", "localhost"))
                .credentials(NodeCredentials.fromDirectory(Path.of(args[0])))
                .build();
        Runtime.getRuntime().addShutdownHook(new Thread(client::close));

        ClusterMember member = client.join(NodeDescription.of("127.0.0.1", Integer.parseInt(args[1])));
        member.start(start -> {
            if (start.bootstrap()) {
                System.out.println("bootstrapping the cluster in epoch " + start.epoch());
            } else {
                Node peer = start.members().get(0);
                System.out.println("joining node " + peer.id() + " at " + peer.address());
            }
        });
        System.out.println("node " + member.nodeId() + " is ready; press Ctrl-C to leave");
        member.awaitEnd();
    }
}
