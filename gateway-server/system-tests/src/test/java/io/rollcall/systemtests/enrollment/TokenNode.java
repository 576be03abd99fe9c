package io.rollcall.systemtests.enrollment;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import java.util.concurrent.CompletableFuture;

/** A program that registers with the credentials of its environment. Its arguments are a port, and "id" or "disk". */
final class TokenNode {
    private TokenNode() {}

    public static void main(String[] arguments) {
        GatewayClientBuilder builder = GatewayClient.builder().hasDisk(arguments[1].equals("disk"));
        GatewayClient client = (arguments[1].equals("id") ? builder.nodeId(7) : builder).build();
        Runtime.getRuntime().addShutdownHook(new Thread(client::close));
        CompletableFuture<String> end = new CompletableFuture<>();
        client.register(
                NodeDescription.of("127.0.0.1", Integer.parseInt(arguments[0])), SessionListener.onEnd(end::complete));
        System.out.println("running");
        System.out.println(end.join());
    }
}
