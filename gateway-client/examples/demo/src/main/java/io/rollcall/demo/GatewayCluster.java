package io.rollcall.demo;

import io.rollcall.demo.GatewayLauncher.Gateway;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Two gateways on a three-member etcd. Tells the user which one to kill, and reports the takeover. */
final class GatewayCluster implements Gateways {
    private static final int NAMESPACES = Framework.values().length;
    private static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(30);

    private final Gateway first;
    private final Gateway second;
    private final Map<Gateway, AdminApi> apis = new HashMap<>();

    GatewayCluster(Children children, Path etcd, GatewayLauncher launcher) throws IOException, InterruptedException {
        String endpoints = "--etcd-endpoints=" + startEtcd(children, etcd);
        List<String> options = List.of("--store=etcd", endpoints, "--cluster-lease-ttl=2s", "--peer-port=0");
        // Each gateway replaces this file with its own address and token.
        Path adminFile = launcher.certs().resolve("admin.json");
        first = launcher.start(
                "gateway-1",
                Stream.concat(options.stream(), Stream.of("--port=0", "--console-port=0", "--enroll-port=0"))
                        .toList());
        apis.put(first, new AdminApi(adminFile));
        ProcessBuilder apply = new ProcessBuilder(
                launcher.programs() + "/rollcall",
                "namespace",
                "apply",
                "--file=" + launcher.certs().resolve("gateway.yaml"),
                "--admin=" + adminFile);
        apply.environment().put("grpc_proxy", ""); // This takes precedence over the other proxy variables.
        if (apply.inheritIO().start().waitFor() != 0) {
            throw new IOException("cannot apply the namespaces (see above)");
        }
        second = launcher.start("gateway-2", options);
        apis.put(second, new AdminApi(adminFile));
        IO.println(second.instructions());
    }

    /** Returns the members' addresses for clients. The gateways wait until they respond. */
    private static String startEtcd(Children children, Path program) throws IOException {
        Demo.say("starting etcd with three members");
        List<String> clients = new ArrayList<>();
        Map<String, String> peers = new TreeMap<>();
        for (int port = 23_790; peers.size() < 3; ) {
            port = Children.freePortFrom(port + 1);
            clients.add("127.0.0.1:" + port);
            port = Children.freePortFrom(port + 1);
            peers.put("etcd-" + clients.size(), "http://127.0.0.1:" + port);
        }
        String all = peers.entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
        for (int i = 0; i < clients.size(); i++) {
            String name = "etcd-" + (i + 1);
            List<String> command = List.of(
                    program.toString(),
                    "--name=" + name,
                    "--data-dir=" + children.directory().resolve(name),
                    "--initial-cluster=" + all,
                    "--listen-client-urls=http://" + clients.get(i),
                    "--advertise-client-urls=http://" + clients.get(i),
                    "--listen-peer-urls=" + peers.get(name),
                    "--initial-advertise-peer-urls=" + peers.get(name),
                    "--logger=zap",
                    "--log-level=fatal");
            // etcd handles SIGINT even if it was started with that signal ignored.
            children.start(new ProcessBuilder(Children.inOwnSession(Children.tethered(command)))
                    .redirectOutput(ProcessBuilder.Redirect.INHERIT));
        }
        return String.join(",", clients);
    }

    @Override
    public List<String> targets() {
        return List.of(first.target(), second.target());
    }

    @Override
    public int supervise() throws InterruptedException {
        // The first gateway starts with all namespaces, and may hand some over when the two balance their slots.
        Gateway advised = null;
        while (first.process().isAlive() && second.process().isAlive()) {
            Gateway owner = ownedBy(second) == NAMESPACES ? second : first;
            if (!owner.equals(advised)) {
                advised = owner;
                IO.println(
                        "To cause a failover, run: kill -9 " + owner.process().pid());
                IO.println(
                        "That stops " + owner.name() + ", and " + other(owner).name() + " takes over its namespaces.");
                IO.println("Watch " + other(owner).console() + "/gateways\n");
            }
            owner.process().waitFor(Duration.ofSeconds(1));
        }
        reportTakeover(first.process().isAlive() ? second : first);
        return Math.max(first.process().waitFor(), second.process().waitFor());
    }

    private void reportTakeover(Gateway exited) throws InterruptedException {
        Gateway survivor = other(exited);
        long start = System.nanoTime();
        if (ownedBy(survivor) == NAMESPACES) {
            Demo.say(exited.name() + " has exited, and " + survivor.name() + " already owns all namespaces");
            return;
        }
        while (ownedBy(survivor) < NAMESPACES) {
            if (survivor.process().waitFor(Duration.ofMillis(100))
                    || System.nanoTime() - start > TAKEOVER_TIMEOUT.toNanos()) {
                Demo.say(exited.name() + " has exited, but " + survivor.name() + " has not taken over");
                return;
            }
        }
        Demo.say(String.format(
                Locale.ROOT,
                "%s took over all namespaces %.2f s after %s exited",
                survivor.name(),
                (System.nanoTime() - start) / 1e9,
                exited.name()));
    }

    private Gateway other(Gateway gateway) {
        return gateway.equals(first) ? second : first;
    }

    private int ownedBy(Gateway gateway) throws InterruptedException {
        try {
            return Objects.requireNonNull(apis.get(gateway)).ownedNamespaces();
        } catch (IOException unreachable) {
            return 0; // The user has just killed it.
        }
    }
}
