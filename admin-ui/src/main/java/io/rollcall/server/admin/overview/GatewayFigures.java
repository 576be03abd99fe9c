package io.rollcall.server.admin.overview;

import io.rollcall.server.admin.view.BackupView;
import io.rollcall.server.admin.view.GatewayHistory;
import io.rollcall.server.admin.view.GatewayView;
import io.rollcall.server.admin.view.Samples;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.text.Durations;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * What the overview says about the gateway itself. These figures are in its footer, unless they need attention.
 *
 * @param backup the last backup, or empty if the user may not see it
 */
public record GatewayFigures(GatewayView gateway, GatewayHistory history, Optional<BackupView> backup) {
    private static final int MIB = 1 << 20;

    /** The alert RollcallSlowCalls has the same threshold. */
    private static final int SLOW_MICROS = 500_000;

    /** Returns the most recent p99 call latency, such as "1.8 ms". Empty if there is none that the user may see. */
    public Optional<String> latency() {
        Samples micros = history.latencyMicros();
        return IntStream.iterate(micros.size() - 1, i -> i >= 0, i -> i - 1)
                .map(micros::get)
                .filter(value -> value >= 0)
                .mapToObj(value -> Formats.decimal(value / 1_000.0) + " ms")
                .findFirst();
    }

    public boolean isSlow() {
        return history.latencyMicros().last() > SLOW_MICROS;
    }

    public boolean backupNeedsAttention() {
        return backup.filter(last -> last.isOverdue() || last.isUnreadable()).isPresent();
    }

    /** Returns a text such as "3 h ago". Call this method only if the user may see the backup. */
    public String lastBackup() {
        BackupView view = backup.orElseThrow();
        if (view.last().isEmpty()) {
            return "none";
        }
        return view.isUnreadable() ? "unknown" : Durations.describe(view.age()) + " ago";
    }

    /** Returns the used and the permitted memory of the timelines' samples, such as "1 of 64 MiB". */
    public String historyMemory() {
        return (history.bytes() + MIB - 1) / MIB + " of " + history.maxBytes() / MIB + " MiB";
    }
}
