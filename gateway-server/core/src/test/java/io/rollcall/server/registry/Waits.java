package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.advice.EpochWaitAdvice;
import java.util.List;

/** Reads an {@link EpochWait} as a client reads the response, in which any kind of wait has the same fields. */
public final class Waits {
    private Waits() {}

    public static long probeId(EpochWait wait) {
        return wait instanceof EpochWait.Probes probes ? probes.id() : 0;
    }

    public static List<ExpiredMember> toProbe(EpochWait wait) {
        return wait instanceof EpochWait.Probes probes
                ? probes.members().stream().map(FormerMember::stored).toList()
                : List.of();
    }

    static EpochWaitAdvice advice(EpochWait wait, SynchronousNamespace namespace) {
        return new EpochWaitAdvice(
                wait, new NamespaceName("alpha"), namespace.state().bootstrap(), namespace.now);
    }
}
