package io.rollcall.bench;

/** A running server, its label in the result tables, and the simulated nodes that connect to it. */
record Target(String name, ServerProcess server, Nodes nodes) {
    boolean isEtcd() {
        return name.equals(Etcd.NAME);
    }
}
