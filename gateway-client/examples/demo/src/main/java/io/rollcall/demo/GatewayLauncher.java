package io.rollcall.demo;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Starts development gateways, and shows their output. */
record GatewayLauncher(Children children, Path programs, Path certs, List<String> userOptions) {
    private static final Pattern READY = Pattern.compile("Gateway ready: nodes ([^,]+), console (.*)");
    private static final Map<String, Integer> USUAL_PORTS =
            Map.of("--port", 8090, "--enroll-port", 8091, "--console-port", 8443);

    /** @param instructions what the gateway has told its user, except how to start nodes, which would replace the demo's */
    record Gateway(String name, Process process, String target, String console, String instructions) {}

    /**
     * Starts a gateway, and waits until it is ready. The options override the user's.
     *
     * @param name labels the output, unless it is empty
     */
    Gateway start(String name, List<String> options) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(programs.resolve("rollcall-gateway").toString(), "serve", "--dev=" + certs));
        command.add("--data-dir=" + children.directory().resolve(name.isEmpty() ? "data" : name));
        // Ratis keeps its state on disk, so it needs the policy "once". JGroups works with it, because the registry is
        // new.
        command.addAll(List.of(
                "--bootstrap-policy=once", "--heartbeat-interval=1s", "--node-timeout=6s", "--failed-retention=2m"));
        for (Map.Entry<String, Integer> usual : USUAL_PORTS.entrySet()) {
            if (Children.freePortFrom(usual.getValue()) != usual.getValue()) {
                command.add(usual.getKey() + "=0");
            }
        }
        command.addAll(userOptions);
        command.addAll(options);
        Process process = children.start(new ProcessBuilder(Children.tethered(command)));
        CompletableFuture<Gateway> ready = new CompletableFuture<>();
        Thread.ofVirtual().start(() -> show(name, process, ready));
        try {
            return ready.get();
        } catch (ExecutionException e) {
            throw new IOException("the gateway did not start (see above)", e);
        }
    }

    private void show(String name, Process process, CompletableFuture<Gateway> ready) {
        boolean showsInfo = userOptions.stream().anyMatch(option -> option.startsWith("--log-level"));
        StringBuilder instructions = new StringBuilder();
        process.inputReader().lines().forEach(line -> {
            Matcher addresses = READY.matcher(line);
            boolean isLogLine = line.matches("\\d.*") || addresses.matches();
            if (line.startsWith("Rollcall is running") || (!instructions.isEmpty() && !isLogLine && !ready.isDone())) {
                instructions.append(line).append('\n');
            } else if (!line.isEmpty() && (showsInfo || !line.contains("Z INFO  "))) {
                IO.println(name.isEmpty() ? line : name + " | " + line);
            }
            if (addresses.matches()) {
                String text = "\n" + instructions.toString().replaceFirst("(?s)\nTo start a node.*", "");
                ready.complete(new Gateway(name, process, addresses.group(1), addresses.group(2), text));
            }
        });
        ready.completeExceptionally(new IOException("its output has ended"));
    }
}
