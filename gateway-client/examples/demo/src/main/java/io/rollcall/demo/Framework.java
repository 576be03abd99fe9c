package io.rollcall.demo;

/** The cluster frameworks of the demo, each with the namespace in which it runs. */
enum Framework {
    /** Keeps its state on disk, so its namespace needs {@code bootstrap-policy: once}. */
    RATIS("alpha"),
    /** Keeps its state in memory. */
    JGROUPS("beta");

    private final String namespace;

    Framework(String namespace) {
        this.namespace = namespace;
    }

    String namespace() {
        return namespace;
    }
}
