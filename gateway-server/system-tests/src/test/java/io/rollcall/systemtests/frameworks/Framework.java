package io.rollcall.systemtests.frameworks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Runs one member of a cluster framework through its adapter. Implementations have a constructor without arguments. */
interface Framework {
    /** The text that {@link Member#serve} sends, if the adapter has the setting {@code peer-tls}. */
    String PAYLOAD = "a-readable-payload";

    /**
     * Starts a member on a free loopback port, and blocks until it is ready.
     *
     * @param settings the adapter's settings, which include {@code exit-jvm} in a separate process
     * @param storage the member's directory, if the framework has one
     */
    Member start(int id, Map<String, String> settings, Path storage) throws Exception;

    /**
     * Reserves the port of a member that keeps its port across restarts. Call this in the test's JVM, because a
     * reservation ends with the process that made it.
     */
    default void reservePort(Path storage) {}

    /** Returns a variant whose idle members use little CPU time, for a test that runs dozens of them. */
    default Framework forManyMembers() {
        return this;
    }

    /** A running member. Every result comes from the framework itself, never from the gateway. */
    interface Member extends AutoCloseable {
        /**
         * Returns a text without spaces that is the same on members that started in the same cluster, and only then.
         */
        String clusterId();

        /** Returns random data that the members share, and that is lost with the cluster. */
        default String data() {
            return clusterId();
        }

        int memberCount();

        boolean isLeader();

        /** Does a piece of work that needs the other members, such as a replicated write, and waits for its result. */
        void serve() throws Exception;

        @Override
        void close() throws IOException;
    }
}
