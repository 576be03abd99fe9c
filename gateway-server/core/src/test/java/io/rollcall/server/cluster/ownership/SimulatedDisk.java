package io.rollcall.server.cluster.ownership;

import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.CommandOutcome;
import io.rollcall.server.store.audit.TimeLimitedAuditSink;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The defect, if any, that makes one gateway of the {@link ClusterSimulation} unfit to own the namespace. */
final class SimulatedDisk {
    enum Defect {
        NONE,
        FULL_DISK,
        HANGING_DISK
    }

    private final List<Runnable> hangingWrites = new ArrayList<>();
    private Defect defect = Defect.NONE;
    /** Like a real gateway, this one notices a disk fault only when a write fails. */
    private boolean hasWriteFailed;

    /** Replaces the defect with a random one, and returns the new defect. */
    Defect change(Random random) {
        repair();
        defect = Defect.values()[random.nextInt(Defect.values().length)];
        return defect;
    }

    void repair() {
        defect = Defect.NONE;
        hasWriteFailed = false;
        hangingWrites.forEach(Runnable::run);
        hangingWrites.clear();
    }

    boolean isFit() {
        return defect == Defect.NONE;
    }

    boolean seemsWritable() {
        return !hasWriteFailed;
    }

    /** Puts the audit log of a new process on the simulated disk. The writes of the previous process are lost. */
    AuditSink onDisk(AuditSink log) {
        hangingWrites.clear();
        hasWriteFailed = false;
        return new TimeLimitedAuditSink(new FailingSink(log), this::write, Duration.ZERO, _ -> hasWriteFailed = true);
    }

    private void write(Runnable write) {
        if (defect == Defect.HANGING_DISK) {
            hangingWrites.add(write);
        } else {
            write.run();
        }
    }

    private final class FailingSink implements AuditSink {
        private final AuditSink log;

        FailingSink(AuditSink log) {
            this.log = log;
        }

        @Override
        public void recordIntent(List<CommandOutcome> outcomes) throws IOException {
            probe();
            log.recordIntent(outcomes);
        }

        @Override
        public void retract() {
            log.retract();
        }

        @Override
        public void recordRefusal(CommandOutcome outcome) {
            log.recordRefusal(outcome);
        }

        @Override
        public void probe() throws IOException {
            if (defect == Defect.FULL_DISK) {
                hasWriteFailed = true;
                throw new IOException("the simulated disk is full");
            }
        }
    }
}
