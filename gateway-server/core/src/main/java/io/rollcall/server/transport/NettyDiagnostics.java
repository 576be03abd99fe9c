package io.rollcall.server.transport;

/** Turns off the diagnostics that netty runs by default, unless a system property asks for them. */
public final class NettyDiagnostics {
    private NettyDiagnostics() {}

    /** Call it before any class of netty is used: netty reads these properties once. */
    public static void turnOff() {
        // To register the events for flight recordings takes a fifteenth of a start.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        // The stack trace of every 128th buffer takes a sixteenth of a heartbeat's CPU.
        System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
    }
}
