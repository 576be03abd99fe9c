import io.rollcall.client.ClusterWatch;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The Java client of operations.py. The argument is a directory with credentials. The program makes the call that each
 * line of input names, and then prints a line.
 */
void main(String[] arguments) throws Exception {
    NodeCredentials credentials = NodeCredentials.fromDirectory(Path.of(arguments[0]));
    try (GatewayClient client = GatewayClient.builder().credentials(credentials).build()) {
        for (String call = IO.readln(); call != null; call = IO.readln()) {
            switch (call) {
                case "nodes" -> client.nodes();
                case "stats" -> client.stats();
                case "leader" -> client.leader();
                case "watch" -> {
                    try (ClusterWatch watch = client.watch()) {
                        watch.awaitView(_ -> true, Duration.ofMinutes(1));
                    }
                }
                default -> throw new IllegalArgumentException("unknown call: " + call);
            }
            IO.println("done");
        }
    }
}
