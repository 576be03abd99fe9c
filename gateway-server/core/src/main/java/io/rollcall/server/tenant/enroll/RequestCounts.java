package io.rollcall.server.tenant.enroll;

import com.google.common.util.concurrent.AtomicLongMap;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException.Reason;
import java.util.concurrent.atomic.LongAdder;

/** Counts the requests on the enrollment port by their result, for the metrics. Thread-safe. */
public final class RequestCounts {
    private final LongAdder issued = new LongAdder();
    private final AtomicLongMap<Reason> refused = AtomicLongMap.create();

    void countIssued() {
        issued.increment();
    }

    void countRefused(Reason reason) {
        refused.incrementAndGet(reason);
    }

    public long issued() {
        return issued.sum();
    }

    public long refused(Reason reason) {
        return refused.get(reason);
    }
}
