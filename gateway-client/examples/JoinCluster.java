import io.rollcall.client.*;

void main() throws Exception {
    Thread.setDefaultUncaughtExceptionHandler(GatewayClient::exitWithFailure);
    GatewayClient client = GatewayClient.builder().build(); // The environment supplies the credentials.
    Runtime.getRuntime().addShutdownHook(new Thread(client::close));

    try (ServerSocket server = new ServerSocket(0)) { // This stands in for your server.
        ClusterMember member = client.join(NodeDescription.of(client.localAddress(), server.getLocalPort()));
        member.start(start -> IO.println(
                start.bootstrap() ? "bootstrap the cluster" : "join node " + start.members().getFirst().id()));
        IO.println("node " + member.nodeId() + " is ready; press Ctrl-C to leave");
        member.awaitEnd();
    }
}
