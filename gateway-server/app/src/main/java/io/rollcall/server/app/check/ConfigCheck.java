package io.rollcall.server.app.check;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.cert.ServerCertificate;
import io.rollcall.server.access.expiry.ExpiringFile;
import io.rollcall.server.access.expiry.FileExpiry;
import io.rollcall.server.access.https.ConsoleTls;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.transport.ServerTls;
import io.rollcall.server.access.transport.TlsLibrary;
import io.rollcall.server.access.trust.ClientTrustManager;
import io.rollcall.server.access.trust.KeySetListener;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.admin.AdminPart;
import io.rollcall.server.api.health.ServingState;
import io.rollcall.server.api.health.StartupChecks;
import io.rollcall.server.api.xds.XdsApi;
import io.rollcall.server.api.xds.XdsContext;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.IdentityConfig;
import io.rollcall.server.base.config.NamespaceConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.base.logging.WarningCapture;
import io.rollcall.server.base.system.Problems;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.cluster.peer.PeerPortTls;
import io.rollcall.server.cluster.peer.PeerTrust;
import io.rollcall.server.cluster.pki.OwnCertificates;
import io.rollcall.server.registry.NamespaceRuntime;
import io.rollcall.server.registry.watch.Feed;
import io.rollcall.server.registry.watch.WatchThreads;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.sqlite.SqliteLibrary;
import io.rollcall.server.tenant.enroll.Enrollment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadPoolExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a configuration by loading its files with the same code that a starting gateway uses. The check binds no port,
 * opens no connection and changes nothing in the data directory, so it can run beside a running gateway.
 */
public final class ConfigCheck {
    private static final Logger log = LoggerFactory.getLogger(ConfigCheck.class);

    private final GatewayConfig config;
    private final Clock clock;
    private final Problems problems = new Problems();

    /**
     * Receives the alarms that a starting gateway would raise. Each alarm logs a warning, and so appears in the
     * {@link CheckReport}, which includes all logged warnings.
     */
    private final Alarms alarms;

    /**
     * A timer that never runs its tasks. It keeps the components that this check loads from doing background work, such
     * as fetching keys.
     */
    private final SharedTimer idle = new SharedTimer("check-config");

    // These two lists stay empty if their files cannot be loaded.
    private List<CertificateInfo> serverChain = List.of();
    private List<ExpiringFile> peerFiles = List.of();

    private ConfigCheck(GatewayConfig config, Clock clock) {
        this.config = config;
        this.clock = clock;
        this.alarms = new Alarms(clock, _ -> {});
        idle.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        idle.shutdown();
    }

    /** @throws IOException if the native TLS library, which the checks need, cannot be loaded */
    public static CheckReport run(GatewayConfig config, Clock clock) throws IOException {
        return new ConfigCheck(config, clock).run();
    }

    private CheckReport run() throws IOException {
        try (WarningCapture capture = WarningCapture.begin()) {
            checkProcess();
            TrustPolicies policies = new TrustPolicies((_, _) -> false);
            checkServerCertificate(policies);
            problems.check(() -> ConsoleTls.load(config, clock.instant()));
            Enrollment.checkCredentials(config, problems);
            AdminPart.checkCredentials(config, problems);
            checkCluster();
            boolean hasXds = checkXds();
            SortedMap<NamespaceName, List<String>> namespaces = checkNamespaces(policies);
            // Create a FileExpiry only for the side effect of its constructor, which raises alarms about files that
            // will soon expire.
            new FileExpiry(config, policies, () -> serverChain, () -> peerFiles, alarms, clock);
            return new CheckReport(problems.all(), namespaces, capture.warnings(), hasXds, notChecked());
        }
    }

    private void checkProcess() throws IOException {
        // The argument "false" suppresses the warning that the process ignores SIGHUP. That warning would describe the
        // check-config process, and not the gateway or its configuration.
        StartupChecks.applyLimits(config, false).forEach(log::warn);
        new ServingState(alarms).checkExitOnOutOfMemory();
        TlsLibrary.require();
        problems.check(SqliteLibrary::require);
        Path dataDir = config.get(Setting.DATA_DIR);
        problems.check(() -> DataDirectory.requireNotRootForOtherUser(dataDir));
        problems.check(() -> {
            DataDirectory.check(dataDir);
            Cluster.requireExpectedStore(config);
        });
    }

    private void checkServerCertificate(TrustPolicies policies) {
        OwnCertificates.check(config, clock, problems);
        if (config.issuesServerCertificate()) {
            return;
        }
        Path certificate = config.get(Setting.TLS_CERTIFICATE);
        Path key = config.get(Setting.TLS_KEY_FILE);
        ServerCertificate.check(certificate, key, Setting.TLS_KEY_FILE, clock.instant(), problems);
        // Check the server certificate only as the node port loads it. That port has the strictest checks, so the other
        // ports accept every certificate that it accepts.
        problems.check(() -> {
            ServerCertificate loaded = ServerCertificate.load(certificate, key, clock.instant());
            ServerTls.context(loaded, new ClientTrustManager(policies, clock), config.settings());
            serverChain = loaded.chainInfo();
        });
    }

    /** Returns the problems of each configured namespace, and raises the alarms that a start would raise for it. */
    private SortedMap<NamespaceName, List<String>> checkNamespaces(TrustPolicies policies) {
        TrustPolicyLoader loader =
                new TrustPolicyLoader(policies, new GatewayBudget(0, 0), clock, alarms, new NoAudit(), idle, idle);
        SortedMap<NamespaceName, List<String>> found = new TreeMap<>();
        IdentityConfig identity = config.identity();
        for (NamespaceConfig namespace : config.namespaces()) {
            Problems ofNamespace = new Problems();
            ExternalTrust trust = namespace.trustOnDisk();
            loader.check(identity, trust, ofNamespace);
            if (ofNamespace.all().isEmpty()) {
                loader.apply(identity, trust, false);
            }
            found.put(namespace.name(), ofNamespace.all());
        }

        // Raise the alarms about namespaces only if at least one namespace has no problem. If all have problems, the
        // alarm that no namespace is served would only repeat the errors above.
        if (found.containsValue(List.of())) {
            loader.updateAlarms(found.keySet());
        }
        return found;
    }

    /** Discards the events that a gateway would write to its audit log. */
    private static final class NoAudit implements KeySetListener {
        @Override
        public void keysFetched(NamespaceName namespace) {}

        @Override
        public void keysIgnored(NamespaceName namespace, int used, int ignored, List<String> reasons) {}
    }

    private void checkCluster() {
        Cluster.checkCredentials(config, clock, problems);
        if (Cluster.hasPeerPort(config)) {
            problems.check(() -> {
                PeerPortTls.requireConfigured(config);
                PeerTrust trust = new PeerTrust(config, clock);
                trust.updateAlarms(alarms);
                if (!config.issuesPeerCertificate()) {
                    peerFiles = new PeerPortTls(config, trust, clock).expiringFiles();
                }
            });
        }
    }

    /** Returns whether the xDS server is installed and can be loaded. */
    private boolean checkXds() {
        Ticker ticker = Ticker.disabledTicker();
        Feed feed = new Feed(_ -> 0, new Tenants(), new WatchThreads(idle, idle, ticker));
        try {
            return !XdsApi.find(new XdsContext(
                            feed, _ -> new NamespaceRuntime(), _ -> {}, _ -> {}, _ -> 0, idle, clock, ticker))
                    .services()
                    .isEmpty();
        } catch (ServiceConfigurationError | LinkageError e) {
            problems.add("the xDS server cannot be loaded (" + e + "); install all jars from the same release");
            return false;
        }
    }

    private List<String> notChecked() {
        List<String> subjects = new ArrayList<>(List.of(
                "whether the gateway can listen on its host and ports",
                "the stored data, and whether another gateway is using data-dir"));
        config.get(Setting.MASTER_KEY_FILE)
                .ifPresent(_ -> subjects.add(
                        "the managed namespaces, their memory needs, and whether master-key-file decrypts their CAs"));
        subjects.addAll(Cluster.describeOnlineChecks(config));
        config.get(Setting.OIDC_ISSUER).ifPresent(issuer -> subjects.add("the OIDC provider at " + issuer));
        config.namespaces().stream()
                .filter(namespace -> namespace.options().containsKey(ExternalTrust.JWKS))
                .forEach(namespace -> subjects.add("the signing keys at the JWKS URL of " + namespace.name()));
        return subjects;
    }
}
