package io.rollcall.server.admin.connect;

/** A programming language for which the "Connect a node" page shows sample code. */
public enum Language {
    SHELL("Shell") {
        @Override
        String sampleCode(String gateway, String credentials) {
            return """
                    rollcall join --target %s \\
                      --credentials %s \\
                      --port 5000 --capability raft
                    """.formatted(gateway, credentials);
        }
    },
    JAVA("Java") {
        @Override
        String sampleCode(String gateway, String credentials) {
            return """
                    GatewayClient client = GatewayClient.builder()
                            .target("%s")
                            .credentials(NodeCredentials.fromDirectory(Path.of("%s")))
                            .build();
                    NodeSession session = client.register(
                            NodeDescription.of(client.localAddress(), 5000).capabilities("raft"));
                    """.formatted(gateway, credentials);
        }
    },
    PYTHON("Python") {
        @Override
        String sampleCode(String gateway, String credentials) {
            return """
                    from rollcall import GatewayClient

                    client = GatewayClient(["%s"], "%s")
                    session = client.register(client.local_address(), 5000, ["raft"])
                    """.formatted(gateway, credentials);
        }
    };

    private final String title;

    Language(String title) {
        this.title = title;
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
    abstract String sampleCode(String gateway, String credentials);

    /** Returns the sample code for an enrolled directory, which contains the addresses of the gateways. */
    public String enrolledSampleCode(String directory) {
        String template =
                switch (this) {
                    case SHELL -> """
                    rollcall join --credentials %s \\
                      --port 5000 --capability raft
                    """;
                    case JAVA -> """
                    GatewayClient client = GatewayClient.builder()
                            .credentials(NodeCredentials.fromDirectory(Path.of("%s")))
                            .build();
                    NodeSession session = client.register(
                            NodeDescription.of(client.localAddress(), 5000).capabilities("raft"));
                    """;
                    case PYTHON -> """
                    from rollcall import GatewayClient

                    client = GatewayClient(credentials="%s")
                    session = client.register(client.local_address(), 5000, ["raft"])
                    """;
                };
        return template.formatted(directory);
    }
}
