package io.rollcall.server.app.command;

import io.rollcall.server.admin.account.RemovedAccounts;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RestoreFilter;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.backup.PreviousStore;
import io.rollcall.server.tenant.identity.EnrollmentRestore;
import io.rollcall.server.tenant.restore.CarryOver;
import io.rollcall.text.Durations;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Adjusts the records of a backup while it is restored. Each instance serves one restore, on one thread. */
final class BackupRestore implements RestoreFilter {
    private final Optional<PreviousStore> previous;
    private final EnrollmentRestore enrollment;
    private final Duration maxTokenLifetime;
    private final List<String> report = new ArrayList<>();

    /** @param config the gateway's configuration, or null if the command has only a data directory */
    BackupRestore(Optional<PreviousStore> previous, EnrollmentRestore enrollment, @Nullable GatewayConfig config) {
        this.maxTokenLifetime = config == null
                ? Durations.parse(Objects.requireNonNull(Setting.MAX_TOKEN_LIFETIME.defaultValue()))
                : config.get(Setting.MAX_TOKEN_LIFETIME);
        this.previous = previous;
        this.enrollment = enrollment;
    }

    @Override
    public List<RawRecord> apply(List<RawRecord> records, RestoreRecord restore) throws IOException {
        if (previous.isEmpty()) {
            report.add("No previous store was read, so whatever was revoked or removed after the backup may be valid"
                    + " again: nodes, keys, certificates, CAs, API tokens, accounts, passwords and roles. If you have"
                    + " that store, repeat the restore with --previous.");
            return enrollment.apply(records, restore);
        }
        CarryOver carryOver = new CarryOver(records, previous.get().records(), maxTokenLifetime, restore.time());
        carryOver.applyToNamespaces();
        new RemovedAccounts(carryOver, new SecureRandom()).apply();
        report.addAll(carryOver.describe(previous.get().name()));
        return enrollment.apply(carryOver.restored().toList(), restore);
    }

    @Override
    public Map<NamespaceName, Long> firstRevisions(List<RawRecord> records) {
        return enrollment.firstRevisions(records);
    }

    /** Returns the lines to print after the restore has succeeded. */
    List<String> report() {
        List<String> lines = new ArrayList<>(report);
        lines.addAll(enrollment.report());
        return lines;
    }
}
