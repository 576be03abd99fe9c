package io.rollcall.server.reload;

/** A SIGHUP for one gateway of the tests' JVM. A real signal would reach all of them. */
public final class SimulatedHangUp {
    private final HangUpSignal signal = new HangUpSignal();

    public HangUpSignal signal() {
        return signal;
    }

    public void raise() {
        signal.raised();
    }
}
