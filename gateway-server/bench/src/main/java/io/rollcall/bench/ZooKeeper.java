package io.rollcall.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Keeps nodes in Debian's ZooKeeper, one znode each, through its own command line. */
final class ZooKeeper {
    private static final Path JAR = Path.of("/usr/share/java/zookeeper.jar");

    private ZooKeeper() {}

    static boolean isInstalled() {
        return Files.exists(JAR);
    }

    /** Returns the live heap for each of so many znodes, which are as long as a node's registration and have no session. */
    static long bytesOfANode(Path dataDir, int nodes) throws IOException, InterruptedException {
        int port = ServerProcess.freePort();
        Path settings = Files.write(
                dataDir.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + dataDir,
                        "clientPortAddress=127.0.0.1",
                        "clientPort=" + port,
                        "admin.enableServer=false",
                        "forceSync=no"));
        try (ServerProcess server =
                ServerProcess.of(command("server.ZooKeeperServerMain", settings.toString()), port)) {
            create(dataDir, port, 1, 1); // loads its classes
            long before = server.liveHeapBytes();
            create(dataDir, port, 2, nodes);
            return (server.liveHeapBytes() - before) / nodes;
        }
    }

    private static void create(Path dataDir, int port, int first, int count) throws IOException, InterruptedException {
        Path commands = Files.write(
                dataDir.resolve("commands"),
                IntStream.range(first, first + count)
                        .mapToObj(id -> "create /node-" + id + " "
                                + "x".repeat(Nodes.registration(id).build().getSerializedSize()))
                        .toList());
        Process client = new ProcessBuilder(command("ZooKeeperMain", "-server", "127.0.0.1:" + port))
                .redirectInput(commands.toFile())
                .redirectErrorStream(true)
                .start();
        long created = client.inputReader()
                .lines()
                .filter(line -> line.contains("Created /node-"))
                .count();
        client.waitFor();
        if (created != count) {
            throw new IOException("ZooKeeper created " + created + " of " + count + " znodes");
        }
    }

    private static List<String> command(String main, String... arguments) {
        List<String> command =
                new ArrayList<>(List.of(ServerProcess.JAVA, "-cp", JAR.toString(), "org.apache.zookeeper." + main));
        command.addAll(List.of(arguments));
        return command;
    }
}
