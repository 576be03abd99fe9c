package io.rollcall.server.base.reload;

/** Simulates SIGHUP for one gateway in the test JVM. A real signal would reach every gateway in the JVM. */
public final class SimulatedHangUp {
    private final HangUpSignal signal = new HangUpSignal();

    public HangUpSignal signal() {
        return signal;
    }

    public void raise() {
        signal.handleSignal();
    }
}
