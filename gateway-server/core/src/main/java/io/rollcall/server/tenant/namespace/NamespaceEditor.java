package io.rollcall.server.tenant.namespace;

import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.config.NamespaceDefinition;
import io.rollcall.server.base.config.NamespaceDefinition.Managed;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.WatchedFiles.Outcome;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.state.Administrator;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.Conflicts;
import io.rollcall.server.tenant.state.IssuanceRules;
import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.ManagedNamespaces;
import io.rollcall.server.tenant.state.ManagedNamespaces.NameCheck;
import io.rollcall.server.tenant.state.NamespaceRecord;
import io.rollcall.server.tenant.state.NamespaceRecord.Source;
import io.rollcall.server.tenant.state.Namespaces;
import io.rollcall.server.tenant.state.RandomIds;
import io.rollcall.server.tenant.state.StoredTrust;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Validates changes to namespaces and stores them. A write succeeds only if the namespace's record has not changed
 * since the validation, so that a request cannot overwrite a concurrent change, such as the upload of a newer CRL. By
 * the time a method returns, its change is in effect at this gateway. Thread-safe.
 *
 * <p>If the new CAs, CRL, signing keys or settings are invalid, the methods throw an {@link IllegalArgumentException}
 * that explains why. The namespace then keeps its previous record (I3).
 */
public final class NamespaceEditor {
    /**
     * The maximum number of bytes by which a namespace's record may grow when the configuration file is first imported
     * at startup. That import runs before the registry is loaded, so the memory budget does not include the registered
     * nodes yet, and would accept too much. A larger change is postponed until {@link NamespaceImport#finishStart}.
     */
    private static final long MAX_EARLY_GROWTH = 1 << 20;

    private final ManagedNamespaces managed;
    private final Namespaces records;
    private final ServedNamespaces served;
    private final TrustPolicyLoader loader;
    private final Supplier<GatewayConfig> config;
    private final LeaseTiming timingAtStart;
    private final NamespaceSettings explicitTimeouts;
    private final SecureRandom random;
    private final Clock clock;
    private final Set<NamespaceName> importsWithoutRoom = ConcurrentHashMap.newKeySet();

    /** The step after which {@link #apply} stops. Only {@code STORE} changes the namespace. */
    public enum Step {
        COMPARE,
        VALIDATE,
        STORE
    }

    /**
     * @param changes the sorted keys of the namespace's definition whose values differ from the stored ones; empty if
     *     nothing differs
     */
    public record Result(boolean isNew, List<String> changes) {}

    private record Draft(@Nullable NamespaceRecord previous, NamespaceRecord next, Map<String, String> chunks) {}

    public NamespaceEditor(
            ManagedNamespaces managed,
            ServedNamespaces served,
            TrustPolicyLoader loader,
            Supplier<GatewayConfig> config,
            SecureRandom random,
            Clock clock) {
        this.managed = managed;
        this.records = managed.records();
        this.served = served;
        this.loader = loader;
        this.config = config;
        this.timingAtStart = config.get().settings().leaseTiming().orElseThrow();
        this.explicitTimeouts = config.get().explicitTimeouts();
        this.random = random;
        this.clock = clock;
    }

    /** Returns the gateway's current default for each setting that a namespace can override. */
    public Settings defaults() {
        return config.get().namespaceDefaults().with(timingAtStart);
    }

    /**
     * Returns the requested settings, completed with the heartbeat interval and node timeout that a new managed
     * namespace gets by default.
     */
    public NamespaceSettings withInitialTimeouts(NamespaceSettings requested) {
        return requested.withInitialTimeouts(explicitTimeouts);
    }

    /**
     * Returns the namespace's settings with the changes applied. Changing a setting to "default" normally makes it
     * follow the gateway's configuration. The heartbeat interval and node timeout of a managed namespace are
     * exceptions: they are reset to the values that a newly created managed namespace would get.
     */
    public NamespaceSettings merge(NamespaceRecord namespace, NamespaceSettings changes) {
        NamespaceSettings current = namespace.settings();
        boolean needsTimeouts = namespace.issued() != null && changes.hasTimeouts();
        return current.merge(needsTimeouts ? withInitialTimeouts(current.withAll(changes)) : changes, defaults());
    }

    /**
     * Creates or updates a namespace that has its own CA and token issuer. An update replaces the namespace's trust
     * (its CAs, CRL and signing keys), but changes only those settings that the definition contains.
     *
     * @param trustOnly whether to ignore the settings, and to require that the namespace exists
     * @param newName decides whether a namespace that does not exist may be created
     */
    public Result apply(
            Administrator by, NamespaceDefinition.External definition, boolean trustOnly, Step last, NameCheck newName)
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
                List<Change> conditions = isNew ? requireCanCreate(by, trust.name(), newName) : by.conditions();
                requireCanReplace(draft, trust, loader.validate(config.get().identity(), trust));
                loader.probeKeys(config.get().identity(), trust, true);
                if (last == Step.STORE) {
                    store(trust.name(), draft, conditions);
                }
            }
            served.update(trust.name());
            return result;
        });
    }

    /**
     * Like {@link #apply}, for a managed namespace. An existing namespace keeps its CAs.
     *
     * @param ruleCheck validates a new or changed Kubernetes rule
     */
    public Result applyManaged(
            Administrator by,
            Managed definition,
            boolean trustOnly,
            Step last,
            NameCheck newName,
            Consumer<KubernetesRule> ruleCheck)
            throws IOException, ChangeRefusedException {
        NamespaceName name = definition.name();
        return Conflicts.retry(() -> {
            NamespaceRecord previous = records.findLatest(name.value()).orElse(null);
            if (previous == null && trustOnly) {
                throw new ChangeRefusedException("the namespace " + name + " does not exist");
            }
            NamespaceRecord next = draftManaged(by, previous, trustOnly ? definition.trustOnly() : definition);
            Result result = new Result(previous == null, next.changesSince(previous));
            if (last != Step.COMPARE) {
                KubernetesRule rule =
                        Objects.requireNonNull(next.issued()).settings().kubernetes();
                if (rule != null && result.changes().contains(Managed.KUBERNETES)) {
                    ruleCheck.accept(rule);
                }
                List<Change> conditions = previous == null ? requireCanCreate(by, name, newName) : by.conditions();
                if (last == Step.STORE) {
                    records.putIfRoom(previous, next, Map.of(), conditions);
                }
            }
            served.update(name);
            return result;
        });
    }

    private NamespaceRecord draftManaged(Administrator by, @Nullable NamespaceRecord previous, Managed definition)
            throws ChangeRefusedException {
        if (previous == null) {
            NamespaceSettings initial =
                    NamespaceSettings.NONE.merge(withInitialTimeouts(definition.settings()), defaults());
            return managed.draft(by, definition.name(), IssuanceRules.DEFAULT.with(definition), initial, null);
        }
        ManagedNamespace issued = requireEditable(previous).issued();
        if (issued == null) {
            throw new ChangeRefusedException(
                    "the namespace " + previous.name() + " has an external CA, and cannot become"
                            + " a managed namespace; define it with its trust-bundle, or choose another name");
        }
        return previous.with(merge(previous, definition.settings()))
                .with(issued.withSettings(issued.settings().with(definition), clock.instant()));
    }

    /** Checks that a new namespace may be created, and returns the conditions to add to the write that stores it. */
    private List<Change> requireCanCreate(Administrator by, NamespaceName name, NameCheck newName)
            throws IOException, ChangeRefusedException {
        try {
            records.requireRoom();
            records.teams().requireRoom(name.value());
            return by.and(newName.requireUnused(name));
        } catch (ChangeRefusedException e) {
            // requireUnused() refuses a name that still has data, and advises the user to delete that data. The advice
            // is wrong if a concurrent request has just created this same namespace. In that case, throw a write
            // conflict instead, so that this request is retried and updates the new namespace.
            if (records.findLatest(name.value())
                    .filter(NamespaceRecord::isServed)
                    .isPresent()) {
                throw new WriteConflictException();
            }
            throw e;
        }
    }

    private void store(NamespaceName name, Draft draft, List<Change> conditions)
            throws IOException, ChangeRefusedException {
        List<String> changes = draft.next().changesSince(draft.previous());
        try {
            records.putIfRoom(draft.previous(), draft.next(), draft.chunks(), conditions);
            served.clearRefusal(name, changes);
        } catch (ChangeRefusedException noRoom) {
            served.reportRefusal(name, changes);
            throw noRoom;
        }
    }

    /**
     * Imports a namespace's section of the configuration file. Unlike {@link #apply}, this replaces all of the
     * namespace's settings, and does not block on a slow key set URL.
     */
    Outcome importSection(NamespaceDefinition.External definition, boolean isStarting) throws IOException {
        ExternalTrust trust = definition.trust();
        try {
            NamespaceRecord previous = records.findLatest(trust.name().value()).orElse(null);
            if (importsWithoutRoom.remove(trust.name())) {
                // The previous import of this namespace failed for lack of memory. Check the memory first, so that each
                // retry does not parse a large CRL only to fail again.
                records.reserve(
                                previous,
                                draft(previous, Source.FILE, trust, definition.settings())
                                        .next())
                        .run();
            }
            TrustMaterial material = loader.validate(config.get().identity(), trust);
            Draft draft = draft(previous, Source.FILE, trust, definition.settings());
            if (draft.next().equals(draft.previous())) {
                return Outcome.UNCHANGED;
            }
            if (isStarting && draft.next().growthSince(previous) > MAX_EARLY_GROWTH) {
                return Outcome.RETRY;
            }
            requireCanReplace(draft, trust, material);
            // Try to fetch the signing keys from the new key set URL, so that a wrong URL does not replace working
            // keys. Skip this test if the namespace is not served yet, as at startup, because the gateway must be able
            // to start while a token issuer is down.
            if (loader.policies().serves(trust.name())
                    && !loader.probeKeys(config.get().identity(), trust, false)) {
                return Outcome.RETRY;
            }
            records.putIfRoom(previous, draft.next(), draft.chunks(), List.of());
            return Outcome.APPLIED;
        } catch (ChangeRefusedException noRoom) {
            importsWithoutRoom.add(trust.name());
            throw new IllegalArgumentException(NamespaceBudget.NO_ROOM, noRoom);
        } finally {
            // Update the served namespace even if the import has failed. At startup, the gateway then serves the
            // namespace from the record that was stored earlier.
            served.update(trust.name());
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
        String team = previous == null ? null : previous.team();
        return new Draft(
                previous, new NamespaceRecord(trust.name().value(), id, team, source, settings, null, stored), chunks);
    }

    /**
     * Refuses new CAs, CRLs or token options that would undo a revocation or turn off a security check. For example,
     * omitting {@code issuer} would make the gateway accept tokens of any issuer. The {@code force-replace} option in
     * the namespace's definition overrides this refusal (I3).
     *
     * <p>A trust bundle whose CAs have all expired is also refused, except when a namespace is first imported from the
     * configuration file. That import accepts the bundle, as {@code check-config} does, and an alarm is raised instead.
     */
    private void requireCanReplace(Draft draft, ExternalTrust trust, TrustMaterial material) throws IOException {
        NamespaceName name = trust.name();
        StoredTrust previous =
                draft.previous() == null ? null : draft.previous().external();
        if (previous != null) {
            ExternalTrust active = records.load(name, previous);
            List<String> regressions = new ArrayList<>(trust.omittedChecks(active));
            regressions.addAll(material.checkReplacement(TrustPolicyLoader.stored(active, true), clock.instant()));
            // To force the change, the definition's force option must contain the ID of the currently stored CAs, CRL
            // and token options. That ID changes whenever they do, so a force option that is accidentally left in the
            // file cannot force a later change.
            if (!regressions.isEmpty() && !previous.id().equals(trust.options().get(ExternalTrust.FORCE))) {
                throw new IllegalArgumentException(String.join("; ", regressions) + ". If the change is intended, add '"
                        + ExternalTrust.FORCE + ": " + previous.id() + "' to the namespace's definition");
            }
        } else if (draft.next().source() == Source.API) {
            material.checkReplacement(TrustMaterial.ofManaged(name, List.of()), clock.instant());
        }
    }

    /**
     * Stops serving the namespaces that were imported from the configuration file, but have since been removed from it.
     */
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
     * Returns the namespaces that have been removed from the configuration file, but whose data has not been deleted.
     */
    Set<NamespaceName> retired() {
        return records.all().stream()
                .filter(record -> !record.isServed())
                .map(record -> new NamespaceName(record.name()))
                .collect(Collectors.toSet());
    }

    /**
     * Changes the given settings, and keeps the others.
     *
     * @param issuing the new rules for the credentials of a managed namespace, or null to keep them
     */
    public void configure(
            Administrator by, NamespaceRecord previous, NamespaceSettings changes, @Nullable IssuanceRules issuing)
            throws IOException, ChangeRefusedException {
        NamespaceRecord next = requireEditable(previous).with(merge(previous, changes));
        if (issuing != null) {
            next = next.with(Objects.requireNonNull(previous.issued()).withSettings(issuing, clock.instant()));
        }
        records.putIfRoom(previous, next, Map.of(), by.conditions());
        served.update(new NamespaceName(next.name()));
    }

    /** Returns advice on how to change a namespace from the configuration file, as an imperative clause. */
    public String howToChangeImported() {
        // A development configuration is usually generated, and an edit would be overwritten at the next start.
        return config.get().get(Setting.DEV)
                ? "restart the gateway with an option such as --node-timeout, or use a namespace from"
                        + " 'rollcall namespace create'"
                : "edit that file";
    }

    private NamespaceRecord requireEditable(NamespaceRecord record) throws ChangeRefusedException {
        if (record.source() == Source.FILE) {
            throw new ChangeRefusedException("the gateway's configuration file defines the namespace " + record.name()
                    + "; to change it, " + howToChangeImported());
        }
        return record;
    }
}
