package io.rollcall.server.failure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Patience without threads: the test asks again what is due. */
public final class SteppedPatience {
    private final LongSupplier nanos;
    private final List<Later> later = new ArrayList<>();
    private final Patience patience;

    private record Later(Runnable question, long due) {}

    public SteppedPatience(Duration longest, LongSupplier nanos) {
        this.nanos = nanos;
        this.patience = new Patience(
                longest,
                nanos,
                (question, pause) -> later.add(new Later(question, nanos.getAsLong() + pause.toNanos())));
    }

    public Patience patience() {
        return patience;
    }

    public void turn() {
        long now = nanos.getAsLong();
        List<Later> due = later.stream().filter(one -> now - one.due() >= 0).toList();
        later.removeAll(due);
        due.forEach(one -> one.question().run());
    }
}
