package io.rollcall.server.base.identity;

import org.slf4j.spi.LoggingEventBuilder;

/** An authenticated node, operator or reader of one namespace. Immutable. */
public sealed interface Caller extends LogSubject {

    /**
     * Returns the caller's namespace. Requests cannot name a namespace, so this value determines which tenant's data a
     * call can access.
     */
    NamespaceName namespace();

    @Override
    default LoggingEventBuilder addTo(LoggingEventBuilder entry) {
        return entry.addKeyValue("namespace", namespace())
                .addKeyValue("node", this instanceof NodeCaller caller ? caller.node() : null);
    }

    /** A node. Its string form is {@code alpha/node/3}. */
    record NodeCaller(NamespaceName namespace, NodeId node) implements Caller {
        @Override
        public String toString() {
            return namespace + "/node/" + node;
        }
    }

    /** An operator of a namespace. Its string form is {@code alpha/operator/admin}. */
    record OperatorCaller(NamespaceName namespace, String name) implements Caller {
        @Override
        public String toString() {
            return namespace + "/operator/" + name;
        }
    }

    /** A caller that may read a namespace and change nothing. Its string form is {@code alpha/reader/prometheus}. */
    record ReaderCaller(NamespaceName namespace, String name) implements Caller {
        @Override
        public String toString() {
            return namespace + "/reader/" + name;
        }
    }
}
