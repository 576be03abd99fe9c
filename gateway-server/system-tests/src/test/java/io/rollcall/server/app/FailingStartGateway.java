package io.rollcall.server.app;

import io.rollcall.server.app.command.Serve;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryListener;
import java.util.List;

/** A main class that runs a gateway whose startup fails after the store and the audit log have been opened. */
public final class FailingStartGateway {
    /**
     * The environment variable that selects the kind of failure. Its value is the name of a {@link FailureMode}
     * constant.
     */
    public static final String MODE = "FAIL_START";

    /** The kind of error to inject. A registry listener throws it during startup. */
    public enum FailureMode {
        /** Simulates a missing jar. */
        LINKAGE {
            @Override
            Error error() {
                return new NoClassDefFoundError("in/a/Test");
            }
        },
        /** Simulates an exhausted heap. */
        HEAP {
            @Override
            Error error() {
                return new OutOfMemoryError("Java heap space");
            }
        },
        /** Simulates reaching the limit on native threads. */
        THREADS {
            @Override
            Error error() {
                return new OutOfMemoryError("unable to create native thread: possibly out of memory");
            }
        };

        abstract Error error();
    }

    private FailingStartGateway() {}

    public static void main(String[] arguments) {
        FailureMode mode = FailureMode.valueOf(System.getenv(MODE));
        Dependencies dependencies = new Dependencies();
        dependencies.extraListeners = List.of(new RegistryListener() {
            @Override
            public void begin(NamespaceName namespace, NamespaceState state, List<LogEntry> history) {
                throw mode.error();
            }

            @Override
            public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {}
        });
        Serve.run(arguments, config -> Gateway.start(config, dependencies));
    }
}
