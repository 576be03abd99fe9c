package io.rollcall.server.access.trust;

import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.base.config.NamespaceConfig;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.FileWatch;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.reload.WatchedFiles;
import io.rollcall.server.base.reload.WatchedFiles.AlarmText;
import io.rollcall.server.base.reload.WatchedFiles.Outcome;
import io.rollcall.server.base.system.StartRefusedException;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads each namespace's trust bundle, CRL and JWKS at startup and whenever these files change. If a file is invalid,
 * the namespace keeps its previous trust policy. If there is no previous policy, the namespace is not served. Other
 * namespaces are not affected.
 *
 * <p>For example, if only namespace alpha has an invalid file, the gateway raises an alarm for alpha and tries to load
 * alpha's files again every second. Meanwhile, namespace beta is served normally.
 *
 * <p>This class is not thread-safe. It is used first by the startup thread and then by the reloader thread.
 */
public final class TrustPolicyReload implements Reloadable {
    private static final Logger log = LoggerFactory.getLogger(TrustPolicyReload.class);
    private static final AlarmText NOT_RELOADED = new AlarmText(
            "the new trust bundle, CRL, signing keys or settings cannot be used",
            "the previous trust policy stays active");
    private static final AlarmText NOT_SERVED = new AlarmText(
            "the trust bundle, CRL, signing keys or settings cannot be used",
            "the namespace is not served: its callers are refused, but its nodes stay registered;"
                    + " loading is retried every second");

    private final TrustPolicyLoader loader;
    private final TrustPolicies policies;
    private final ReloadReports reports;
    private final Clock clock;
    private final Map<NamespaceName, WatchedFiles> namespaces = new TreeMap<>();
    private IdentityConfig appliedConfig;

    private TrustPolicyReload(
            IdentityConfig config,
            TrustPolicyLoader loader,
            TrustPolicies policies,
            ReloadReports reports,
            Clock clock) {
        this.appliedConfig = config;
        this.loader = loader;
        this.policies = policies;
        this.reports = reports;
        this.clock = clock;
    }

    /**
     * Loads all namespaces of the configuration for the first time.
     *
     * @param policies the policies that {@code loader} updates
     * @param clock used to detect expired CAs and outdated CRLs
     * @throws StartRefusedException if a bundle contains a development CA outside development mode
     */
    public static TrustPolicyReload begin(
            IdentityConfig config,
            TrustPolicyLoader loader,
            TrustPolicies policies,
            ReloadReports reports,
            Clock clock) {
        TrustPolicyReload reload = new TrustPolicyReload(config, loader, policies, reports, clock);
        for (NamespaceConfig namespace : config.namespaces()) {
            reload.watch(config, namespace).loadInitially();
        }
        reload.checkExpiry();
        return reload;
    }

    private WatchedFiles watch(IdentityConfig config, NamespaceConfig namespace) {
        NamespaceName name = namespace.name();
        WatchedFiles files = new WatchedFiles(
                FileWatch.notLoaded(namespace.files()),
                reports,
                Subject.of(AlarmType.TRUST_POLICY, name),
                () -> policies.serves(name) ? NOT_RELOADED : NOT_SERVED,
                () -> load(config, namespace));
        namespaces.put(name, files);
        return files;
    }

    private Outcome load(IdentityConfig config, NamespaceConfig namespace) {
        if (!loader.apply(config, namespace)) {
            return Outcome.RETRY;
        }
        log.atInfo()
                .addKeyValue("namespace", namespace.name())
                .log("{}: loaded the trust bundle, CRL and signing keys", namespace.name());
        return Outcome.APPLIED;
    }

    @Override
    public List<WatchedFiles> files() {
        return List.copyOf(namespaces.values());
    }

    @Override
    public void fetch() {
        loader.fetchKeys();
    }

    @Override
    public void configure(GatewayConfig config) {
        IdentityConfig changed = config.identity();
        Map<NamespaceName, NamespaceConfig> previous = byName(appliedConfig);
        Map<NamespaceName, NamespaceConfig> current = byName(changed);
        List.copyOf(namespaces.keySet()).stream()
                .filter(name -> !current.containsKey(name))
                .forEach(this::drop);
        boolean sharedSettingsUnchanged = appliedConfig.hasSameTrustSettings(changed);
        current.forEach((name, namespace) -> {
            if (!sharedSettingsUnchanged || !namespace.equals(previous.get(name))) {
                watch(changed, namespace);
            }
        });
        // Record the configuration as applied only now, so that if a step above throws, the next call repeats all of
        // the steps.
        appliedConfig = changed;
    }

    private void drop(NamespaceName name) {
        WatchedFiles files = namespaces.remove(name);
        if (files != null) {
            files.clearAlarm();
        }
        loader.drop(name);
        new TrustAlarms(reports.alarms(), Optional.of(name)).clear();
        log.atInfo().addKeyValue("namespace", name).log("{} is no longer served", name);
    }

    private static Map<NamespaceName, NamespaceConfig> byName(IdentityConfig config) {
        Map<NamespaceName, NamespaceConfig> names = new TreeMap<>();
        config.namespaces().forEach(namespace -> names.put(namespace.name(), namespace));
        return names;
    }

    @Override
    public void checkExpiry() {
        Instant now = clock.instant();
        for (NamespaceName name : namespaces.keySet()) {
            TrustPolicy policy = policies.find(name);
            if (policy != null) {
                new TrustAlarms(reports.alarms(), Optional.of(name)).update(policy.material(), now);
            }
        }
        checkAnyIsServed();
    }

    private void checkAnyIsServed() {
        Subject subject = Subject.of(AlarmType.NO_NAMESPACE_SERVED);
        if (policies.served().isEmpty()) {
            reports.alarms()
                    .raise(
                            subject,
                            "no namespace is served",
                            "all nodes are refused",
                            namespaces.isEmpty()
                                    ? "on a new gateway, create the first namespace with 'rollcall namespace create NAME';"
                                            + " otherwise, check the store and the configuration file"
                                    : "fix the problems that the other alarms report for these namespaces: "
                                            + namespaces.keySet());
        } else {
            reports.alarms().clear(subject);
        }
    }
}
