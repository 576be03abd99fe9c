package io.rollcall.server.tenant.namespace;

import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.config.NamespaceDefinition;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.WatchedFiles.Outcome;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.tenant.state.Administrator;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.Conflicts;
import io.rollcall.server.tenant.state.IssuanceRules;
import io.rollcall.server.tenant.state.ManagedNamespaces.NameCheck;
import io.rollcall.server.tenant.state.NamespaceRecord;
import io.rollcall.server.tenant.state.NamespaceRecord.Source;
import io.rollcall.server.tenant.state.Namespaces;
import io.rollcall.server.tenant.state.RandomIds;
import io.rollcall.server.tenant.state.StoredTrust;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Validates changes to namespaces and stores them. Each write requires the record against which it was validated, so
 * concurrent requests cannot restore an older CRL. When a method returns, this gateway serves the result. Thread-safe.
 *
 * <p>The methods throw {@link IllegalArgumentException} with the cause if trust or settings are invalid. The previous
 * record then stays (I3).
 */
public final class NamespaceEditor {
    private final Namespaces records;
    private final ServedNamespaces served;
    private final TrustPolicyLoader loader;
    private final Supplier<GatewayConfig> config;
    private final LeaseTiming timingAtStart;
    private final SecureRandom random;
    private final Clock clock;

    /** The last step of {@link #apply}. */
    public enum Step {
        COMPARE,
        VALIDATE,
        STORE
    }

    /** @param changes the sorted keys of the section that differ from the record; empty if it is unchanged */
    public record Result(boolean isNew, List<String> changes) {}

    private record Draft(@Nullable NamespaceRecord previous, NamespaceRecord next, Map<String, String> chunks) {}

    public NamespaceEditor(
            Namespaces records,
            ServedNamespaces served,
            TrustPolicyLoader loader,
            Supplier<GatewayConfig> config,
            SecureRandom random,
            Clock clock) {
        this.records = records;
        this.served = served;
        this.loader = loader;
        this.config = config;
        this.timingAtStart = config.get().settings().leaseTiming().orElseThrow();
        this.random = random;
        this.clock = clock;
    }

    /** Returns the active gateway-wide values of the settings that a namespace can have. */
    public Settings defaults() {
        return config.get().namespaceDefaults().with(timingAtStart);
    }

    /**
     * Creates a namespace with external trust, or replaces its trust and changes the settings that the definition has.
     *
     * @param trustOnly whether to ignore the settings, and to require that the namespace exists
     * @param newName decides whether a namespace that does not exist may be created
     */
    public Result apply(
            Administrator by, NamespaceDefinition definition, boolean trustOnly, Step last, NameCheck newName)
            throws IOException, ChangeRefusedException {
        ExternalTrust trust = definition.trust();
        return Conflicts.retry(() -> {
            NamespaceRecord previous = records.findLatest(trust.name().value()).orElse(null);
            boolean isNew = previous == null || !previous.isServed();
            if (isNew && trustOnly) {
                throw new ChangeRefusedException("the namespace " + trust.name() + " does not exist");
            }
            NamespaceSettings settings = previous == null
                    ? NamespaceSettings.NONE
                    : requireEditable(previous).settings();
            Draft draft = draft(
                    previous,
                    Source.API,
                    trust,
                    trustOnly ? settings : settings.merge(definition.settings(), defaults()));
            Result result = new Result(isNew, draft.next().changesSince(isNew ? null : previous));
            if (last != Step.COMPARE) {
                List<Change> conditions = by.conditions();
                if (isNew) {
                    records.requireRoom();
                    conditions = by.and(newName.requireUnused(trust.name()));
                }
                requireCanReplace(draft, trust, loader.validate(config.get().identity(), trust));
                loader.probeKeys(config.get().identity(), trust, true);
                if (last == Step.STORE) {
                    records.put(previous, draft.next(), draft.chunks(), conditions);
                }
            }
            served.update(trust.name());
            return result;
        });
    }

    /** Like {@link #apply}, but the section replaces all settings, and a slow key set URL does not block. */
    Outcome importSection(NamespaceDefinition definition) throws IOException {
        ExternalTrust trust = definition.trust();
        try {
            TrustMaterial material = loader.validate(config.get().identity(), trust);
            Draft draft = draft(
                    records.findLatest(trust.name().value()).orElse(null), Source.FILE, trust, definition.settings());
            if (draft.next().equals(draft.previous())) {
                return Outcome.UNCHANGED;
            }
            requireCanReplace(draft, trust, material);
            // The gateway must start while an issuer is down, so only a URL that would replace keys is tried.
            if (loader.policies().serves(trust.name())
                    && !loader.probeKeys(config.get().identity(), trust, false)) {
                return Outcome.RETRY;
            }
            records.put(draft.previous(), draft.next(), draft.chunks(), List.of());
            return Outcome.APPLIED;
        } finally {
            served.update(trust.name()); // At startup, this serves the previous record if the files are refused.
        }
    }

    private Draft draft(
            @Nullable NamespaceRecord previous, Source source, ExternalTrust trust, NamespaceSettings settings) {
        if (previous != null && previous.issued() != null) {
            throw new IllegalArgumentException("namespaces." + trust.name() + " is refused, because a managed"
                    + " namespace has the same name, and Rollcall holds its CA;"
                    + " remove the section, or delete the managed namespace");
        }
        Map<String, String> chunks = new HashMap<>();
        StoredTrust stored = StoredTrust.of(trust, chunks::put);
        String id = previous == null ? RandomIds.next(random) : previous.id();
        return new Draft(
                previous, new NamespaceRecord(trust.name().value(), id, source, settings, null, stored), chunks);
    }

    /** The first import accepts a bundle whose CAs have all expired, as {@code check-config} does, and raises an alarm. */
    private void requireCanReplace(Draft draft, ExternalTrust trust, TrustMaterial material) throws IOException {
        NamespaceName name = trust.name();
        StoredTrust previous =
                draft.previous() == null ? null : draft.previous().external();
        if (previous != null) {
            TrustMaterial active = TrustPolicyLoader.stored(records.load(name, previous), true);
            material.requireCanReplace(active, clock.instant());
            // An outdated copy of a definition must not undo revocations. A gateway's own file has no copies.
            boolean involvesApply = draft.next().source() == Source.API
                    || Objects.requireNonNull(draft.previous()).source() == Source.API;
            if (involvesApply && trust.crl().isEmpty()) {
                active.revocations().requireDispensable(material.bundle());
            }
        } else if (draft.next().source() == Source.API) {
            material.requireCanReplace(TrustMaterial.ofManaged(name, List.of()), clock.instant());
        }
    }

    /** Stops serving the imported namespaces that have left the configuration file. */
    void retireAllExcept(Set<NamespaceName> configured) throws IOException {
        for (NamespaceRecord record : records.all()) {
            NamespaceName name = new NamespaceName(record.name());
            if (record.source() == Source.FILE && !configured.contains(name)) {
                records.put(record, record.retired(), Map.of(), List.of());
                served.update(name);
            }
        }
    }

    /**
     * Changes the given settings, and keeps the others.
     *
     * @param issuing the new rules for the credentials of a managed namespace, or null to keep them
     */
    public void configure(
            Administrator by, NamespaceRecord previous, NamespaceSettings changes, @Nullable IssuanceRules issuing)
            throws IOException, ChangeRefusedException {
        NamespaceRecord next =
                requireEditable(previous).with(previous.settings().merge(changes, defaults()));
        if (issuing != null) {
            next = next.with(Objects.requireNonNull(previous.issued()).withSettings(issuing, clock.instant()));
        }
        records.put(previous, next, Map.of(), by.conditions());
        served.update(new NamespaceName(next.name()));
    }

    private static NamespaceRecord requireEditable(NamespaceRecord record) throws ChangeRefusedException {
        if (record.source() == Source.FILE) {
            throw new ChangeRefusedException("the gateway's configuration file defines the namespace " + record.name()
                    + "; edit that file instead");
        }
        return record;
    }
}
