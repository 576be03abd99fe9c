package io.rollcall.server.admin.jointoken.connect;

import com.google.common.io.Resources;
import io.rollcall.server.registry.BootstrapPolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * A language or a command for which the "Connect a node" page shows a sample. The programs take their credentials from the
 * environment.
 *
 * <p>Under the policy {@code once}, a user who only tries a sample must not take the real cluster's only bootstrap
 * grant. The programs then do not run until the user adds code. The two commands never take the grant, because they
 * register a node that is not leader-eligible (B8).
 */
public enum Language {
    PYTHON("Python"),
    JAVA("Java"),
    TORCHRUN("torchrun"),
    SHELL("Shell"),
    RUN("rollcall run");

    private static final String PYTHON_PROGRAM = example("join.py");
    private static final String JAVA_PROGRAM = example("JoinCluster.java");

    private static final String PYTHON_WITH_DISK = """
            from rollcall import EpochFile, GatewayClient

            epoch_file = EpochFile(data_directory)  # Your directory, on the disk with the data.
            with GatewayClient(has_disk=True) as client:
                member = client.join(client.local_address(), 5000, epoch_file=epoch_file)
                with member.start() as start:
                    resume_create_or_join(start.is_restart, start.is_bootstrap, start.members)  # Your code.
                member.wait_for_end()
            """;
    private static final String JAVA_WITH_DISK = """
            EpochFile epochFile = EpochFile.in(dataDirectory); // Your directory, on the disk with the data.
            GatewayClient client = GatewayClient.builder().hasDisk(true).build();
            ClusterMember member = client.join(
                    NodeDescription.of(client.localAddress(), 5000), epochFile, new SessionListener() {});
            member.start(start -> resumeCreateOrJoin(start.restart(), start.bootstrap(), start.members())); // Your code.
            member.awaitEnd();
            """;
    private static final String TRAINING_SCRIPT = """
            import torch.distributed as dist

            dist.init_process_group("gloo")
            print(f"rank {dist.get_rank()} of {dist.get_world_size()}")
            dist.destroy_process_group()
            """;

    private final String title;

    Language(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }

    /** Returns a sentence that says which file of the release the sample needs. */
    public String requirement() {
        return switch (this) {
            case PYTHON, TORCHRUN ->
                "Copy the file rollcall_client-VERSION-py3-none-any.whl from the release into the current directory."
                        + " Do not install from PyPI, whose project of that name is unrelated.";
            case JAVA ->
                "Install Java 25, and unpack rollcall-cli-VERSION.tar.gz from the release in the current directory."
                        + " For a Maven project, the release also has a repository with io.rollcall:rollcall-client-shaded.";
            case SHELL, RUN ->
                "Install Java 25, unpack rollcall-cli-VERSION.tar.gz from the release, and add its bin directory to PATH.";
        };
    }

    /**
     * @param directory the credentials directory of the two commands
     * @param number distinguishes the ports of several nodes on one machine
     */
    public String sample(BootstrapPolicy policy, String directory, int number) {
        boolean runsAsPasted = policy == BootstrapPolicy.WHEN_EMPTY;
        int portOffset = Math.floorMod(number, 1_000);
        String virtualEnvironment =
                "python3 -m venv --system-site-packages V\nV/bin/pip install -q rollcall_client-*.whl\n";
        return switch (this) {
            case PYTHON ->
                runsAsPasted
                        ? virtualEnvironment + save("join.py", PYTHON_PROGRAM) + "V/bin/python join.py\n"
                        : "# Complete this program, save it as a file, and run it after\n# pip install rollcall_client-*.whl\n"
                                + PYTHON_WITH_DISK;
            case JAVA ->
                runsAsPasted
                        ? save("JoinCluster.java", JAVA_PROGRAM)
                                + "java --enable-native-access=ALL-UNNAMED -cp \"$(echo rollcall-cli-*/lib)/*\" JoinCluster.java\n"
                        : "// Complete these lines in your own program.\n" + JAVA_WITH_DISK;
            case TORCHRUN ->
                "pip install -q rollcall_client-*.whl  # In the environment that has torch.\n"
                        + (runsAsPasted ? save("rank.py", TRAINING_SCRIPT) : "")
                        + "# On several hosts, raise --nnodes, and run the same lines on each.\n"
                        + "torchrun --nnodes 1 --rdzv-backend rollcall --rdzv-id job-1 "
                        + (runsAsPasted ? "rank.py\n" : "\"${SCRIPT:?set it to your training script}\"\n");
            case SHELL -> """
                # Lists the node. To form a cluster, use 'rollcall run',
                # an adapter, Java or Python.
                rollcall register --credentials %s --address :%s
                """.formatted(directory, 5_000 + portOffset);
            // The server gets an empty directory, because the working directory may contain the node's private key.
            case RUN -> """
                # Runs a server, and lists it while the check passes.
                # To form an etcd, Galera or MongoDB cluster, add --volume,
                # --members and a recipe, as 'rollcall run --help' shows.
                rollcall run --credentials %2$s --address :%1$s \\
                  --check 'curl -fs localhost:%1$s' \\
                  -- python3 -m http.server %1$s --directory "$(mktemp -d)"
                """.formatted(9_000 + portOffset, directory);
        };
    }

    private static String save(String file, String program) {
        return "cat > " + file + " <<'END'\n" + program + "END\n";
    }

    /** Reads a program that the build has copied from {@code gateway-client/examples}. */
    private static String example(String file) {
        try {
            return Resources.toString(Resources.getResource(Language.class, file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
