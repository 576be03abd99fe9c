package io.rollcall.systemtests.durability;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeDescription;

/**
 * A task with a join token in its environment: {@code SteppedTask PORT [RUN]}. It reads one line before it becomes
 * ready, and one before it ends. If that line is "throw", it crashes.
 */
final class SteppedTask {
    private SteppedTask() {}

    public static void main(String[] arguments) throws InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler(GatewayClient::exitWithFailure);
        GatewayClient client = GatewayClient.builder().build();
        Runtime.getRuntime().addShutdownHook(new Thread(client::close));
        NodeDescription node = NodeDescription.of("127.0.0.1", Integer.parseInt(arguments[0]));
        ClusterMember member = client.join(arguments.length > 1 ? node.run(arguments[1]) : node);
        IO.println("joining " + member.nodeId());
        member.start(start -> {
            IO.println("starting " + (start.bootstrap() ? "bootstrap " : "join ") + start.epoch());
            IO.readln();
        });
        IO.println("ready");
        if ("throw".equals(IO.readln())) {
            throw new IllegalStateException("the task has crashed");
        }
    }
}
