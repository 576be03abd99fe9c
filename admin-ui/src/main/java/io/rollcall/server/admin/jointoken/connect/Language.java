package io.rollcall.server.admin.jointoken.connect;

/**
 * A language or a command for which the "Connect a node" page shows sample code.
 *
 * <p>A user who only tries a sample must not bootstrap the real cluster by accident. The shell commands therefore
 * register a node that is not leader-eligible (B8), and the programs do not run until the user adds code.
 */
public enum Language {
    SHELL("Shell", "--target %s \\\n  ", """
            # Lists the node. To form a cluster, use 'rollcall run',
            # an adapter, Java or Python.
            rollcall register %s--credentials %s --address :5000
            """),
    /**
     * The sample runs an HTTP file server under {@code rollcall run}. The server is given an empty directory, because
     * by default it would publish the working directory, which contains the node's private key.
     */
    RUN("rollcall run", "--target %s \\\n  ", """
            # Runs a server, and lists it while the check passes.
            # To form an etcd, Galera or MongoDB cluster, add --volume,
            # --members and a recipe, as 'rollcall run --help' shows.
            rollcall run %s--credentials %s --address :8000 \\
              --check 'curl -fs localhost:8000' \\
              -- python3 -m http.server 8000 --directory "$(mktemp -d)"
            """),
    JAVA("Java", ".target(\"%s\")\n        ", """
            GatewayClient client = GatewayClient.builder()
                    %s.credentials(NodeCredentials.fromDirectory(Path.of("%s")))
                    .build();
            // Forms the namespace's cluster. To only list the node, call register.
            ClusterMember member = client.join(NodeDescription.of(client.localAddress(), 5000));
            member.start(start -> createOrJoin(start.bootstrap(), start.members())); // Your code.
            member.awaitEnd();
            """),
    PYTHON("Python", "\"%s\", ", """
            from rollcall import GatewayClient

            with GatewayClient(%scredentials="%s") as client:
                # Forms the namespace's cluster. To only list the node, call register.
                member = client.join(client.local_address(), 5000)
                with member.start() as start:
                    create_or_join(start.is_bootstrap, start.members)  # Your code.
                member.wait_for_end()
            """);

    private final String title;
    private final String targetTemplate;
    private final String template;

    Language(String title, String targetTemplate, String template) {
        this.title = title;
        this.targetTemplate = targetTemplate;
        this.template = template;
    }

    public String title() {
        return title;
    }

    /**
     * Returns sample code that registers a node and keeps it registered.
     *
     * @param gateway the address to which nodes connect, as {@code host:port}
     * @param credentials the directory that contains the node's credentials
     */
    public String sampleCode(String gateway, String credentials) {
        return template.formatted(targetTemplate.formatted(gateway), credentials);
    }

    /**
     * Returns the sample code for a node whose credentials directory was created by enrollment. The code names no
     * gateway address, because such a directory already contains the addresses.
     */
    public String enrolledSampleCode(String directory) {
        return template.formatted("", directory);
    }
}
