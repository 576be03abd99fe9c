package io.rollcall.demo;

import java.io.Closeable;

/** A node's part in a running cluster. */
interface Workload extends Closeable {
    /** Returns false once the adapter has left the cluster, for example because the node was removed. */
    boolean isRunning();

    boolean isLeader();

    /** Does one piece of work that involves the other members. */
    void step() throws Exception;

    /** Describes the results of the work for the user. */
    String report();
}
