package io.rollcall.server.access.transport;

/** Disables the diagnostics that Netty runs by default, unless a system property explicitly enables them. */
public final class NettyDiagnostics {
    private NettyDiagnostics() {}

    /**
     * Sets the system properties that disable the diagnostics. Must be called before any Netty class is used, because
     * Netty reads these properties only once.
     */
    public static void disable() {
        // Disable Netty's Flight Recorder events. Registering them takes about 7% of the gateway's startup time.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        // Disable leak detection. Capturing a stack trace for every 128th buffer takes about 6% of the CPU
        // time needed to handle a heartbeat.
        System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
    }
}
