package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import com.password4j.Argon2Function;
import com.password4j.Password;
import com.password4j.types.Argon2;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.issuer.Credential;
import io.rollcall.server.admin.account.Account;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.web.live.LiveTimings;
import io.rollcall.server.app.TestGateway;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.ApplyLeaseVerdicts;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.LeaseVerdict;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.RegisterNode;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.ReportLeader;
import io.rollcall.server.registry.ReportReady;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.server.store.audit.ConsoleRecords;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.server.testing.TestTicker;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.platform.commons.support.ReflectionSupport;
import tools.jackson.databind.ObjectMapper;

/** Runs a gateway with the memory store for a test of its console. The test can advance the console's clocks. */
public final class GatewayFixture implements AutoCloseable {
    /** An option with which the namespaces are applied instead of imported, so that the console can change them. */
    public static final String APPLIED = "applied";

    /** The value of an option that removes the fixture's own value, so that the gateway's default applies. */
    static final String UNSET = "(unset)";

    /** An option that names a configuration file to read instead of the generated one. */
    static final String CONFIGURATION = "configuration";

    private static final String PASSWORD = "the password of admin";
    private static final Pattern SECRET = Pattern.compile("data-testid=\"secret\">([^<]+)<");
    private static final Map<List<String>, DevCerts> CONFIGURATIONS = new HashMap<>();

    public final TestGateway gateway;
    public final AdminConsole console;
    public final Certificates certificates;
    public final Path data;
    final ConsoleRecords audit;
    final FakeRecordStore store;
    private final TestTicker ticker = new TestTicker();
    private final TestClock clock;
    public final DevCerts certs;
    private final LeaseTiming leaseTiming;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private long incarnation;
    boolean nodesHaveDisks;

    /** Starts a gateway with the namespaces alpha and beta, whose administrator has already chosen a password. */
    public GatewayFixture(Path directory, LiveTimings timings) throws IOException, GeneralSecurityException {
        this(directory, timings, withAdministrator(new FakeRecordStore()), new TestClock());
    }

    GatewayFixture(Path directory, LiveTimings timings, FakeRecordStore store, TestClock clock)
            throws IOException, GeneralSecurityException {
        this(directory, timings, store, clock, List.of("alpha", "beta"), Map.of());
    }

    /**
     * @param namespaces the namespaces of the configuration file
     * @param options additional settings by name
     */
    GatewayFixture(
            Path directory,
            LiveTimings timings,
            FakeRecordStore store,
            TestClock clock,
            List<String> namespaces,
            Map<String, String> options)
            throws IOException, GeneralSecurityException {
        this.clock = clock;
        this.store = store;
        certificates = Certificates.writeTo(directory, "EC");
        data = directory.resolve("data");
        Map<String, String> settings = new HashMap<>(Map.of("store", "memory", "port", "0", "console-port", "0"));
        settings.put("data-dir", data.toString());
        settings.put("tls-certificate", certificates.chain().toString());
        settings.put("tls-key-file", certificates.key().toString());
        settings.put("heartbeat-interval", "5s");
        settings.put("node-timeout", "15s");
        settings.put("suspect-after", "10s");
        settings.putAll(options);
        certs = configuration(namespaces.isEmpty() ? List.of("unused") : namespaces);
        boolean isApplied =
                settings.remove(APPLIED) != null || settings.get("store").equals("etcd");
        Path generated =
                isApplied || namespaces.isEmpty() ? certs.dir().resolve("no-namespaces.yaml") : certs.configuration();
        settings.values().removeIf(UNSET::equals);
        String ownFile = settings.remove(CONFIGURATION);
        GatewayConfig config = ConfigReader.read(ownFile == null ? generated : Path.of(ownFile), settings);
        leaseTiming = LeaseTiming.of(config.get(Setting.HEARTBEAT_INTERVAL), config.get(Setting.NODE_TIMEOUT));
        gateway = new TestGateway(config, store, new AdminConsole.Timing(timings, ticker, clock));
        if (isApplied) {
            gateway.apply(ConfigReader.read(certs.configuration(), Map.of()).namespaces());
        }
        console = gateway.console;
        audit = new ConsoleRecords(gateway.audit, data);
    }

    /** Tests with the same namespaces share a configuration, because issuing its credentials is expensive. */
    private static synchronized DevCerts configuration(List<String> namespaces) throws IOException {
        if (!CONFIGURATIONS.containsKey(namespaces)) {
            DevCerts certs = DevCerts.in(Files.createTempDirectory("console-test"));
            certs.issue(
                    namespaces.stream().map(name -> NodeRange.of(name, 1, 1)).toList());
            TestSettings.withoutNamespaces(certs.configuration());
            try (var files = Files.walk(certs.dir())) {
                files.forEach(file -> file.toFile().deleteOnExit());
            }
            CONFIGURATIONS.put(namespaces, certs);
        }
        return CONFIGURATIONS.get(namespaces);
    }

    /** Registers the nodes with new incarnations. A leader then reports that it has won the given term. */
    public void register(String name, long term, List<TestNode> nodes) {
        NamespaceRegistry namespace = gateway.registry.of(new NamespaceName(name));
        if (!namespace.isOwner()) {
            Waiting.await().until(namespace::isOwner);
        }
        for (List<TestNode> batch : Lists.partition(nodes, 100)) {
            incarnation++;
            batch.stream()
                    .map(node -> namespace.submit(new RegisterNode(
                            NodeId.of(node.id()),
                            node.details(),
                            new RegisterNode.Intent(incarnation, 0, node.role(), nodesHaveDisks, false),
                            new RegisterNode.Settings(Registrations.UNBOUNDED, BootstrapPolicy.ONCE, leaseTiming),
                            gateway.clock.instant())))
                    .toList()
                    .forEach(CompletableFuture::join);
            List<LeaseVerdict> expired = new ArrayList<>();
            for (TestNode node : batch) {
                NodeId id = NodeId.of(node.id());
                if (nodesHaveDisks) {
                    long epoch = namespace.state().bootstrap().epoch();
                    namespace
                            .submit(new ReportReady(id, incarnation, epoch, true, true, false, gateway.clock.instant()))
                            .join();
                }
                if (node.isLeader()) {
                    namespace
                            .submit(new ReportLeader(id, incarnation, id, term, gateway.clock.instant(), false))
                            .join();
                } else if (node.hasFailed()) {
                    expired.add(new LeaseVerdict(
                            namespace.state().node(id).orElseThrow().session(), LeaseVerdict.Kind.EXPIRE));
                }
            }
            namespace
                    .submit(new ApplyLeaseVerdicts(expired, gateway.clock.instant()))
                    .join();
        }
    }

    /** Starts a gateway whose administrator has already chosen a password. */
    public static GatewayFixture with(Path directory, List<String> namespaces, Map<String, String> options)
            throws IOException, GeneralSecurityException {
        return new GatewayFixture(
                directory,
                changesOnlyTimings(200),
                withAdministrator(new FakeRecordStore()),
                new TestClock(),
                namespaces,
                options);
    }

    /** Returns the settings of a new gateway cluster on a real etcd, in which no lease expires during a test. */
    public static Map<String, String> clusterOptions() {
        Map<String, String> options = new HashMap<>(Map.of("store", "etcd", "peer-port", "0", "node-timeout", "10m"));
        options.put("etcd-endpoints", SharedEtcd.get().endpoints());
        options.put("etcd-prefix", "/" + UUID.randomUUID() + "/");
        options.put("suspect-after", "9m");
        options.put("etcd-compact", "off");
        return options;
    }

    /** Starts a member of a cluster whose only other member has stopped, and waits until it owns the namespaces. */
    public static GatewayFixture survivor(Path directory, List<String> namespaces, Map<String, String> options)
            throws IOException, GeneralSecurityException {
        try (GatewayFixture first = with(Files.createTempDirectory(directory, "stopped"), namespaces, options)) {
            first.gatewayId("running");
        }
        GatewayFixture second = with(Files.createTempDirectory(directory, "running"), namespaces, options);
        Waiting.await()
                .until(() -> namespaces.stream().map(NamespaceName::new).allMatch(second.gateway.registry::owns));
        second.gatewayId("running"); // A gateway can own namespaces before it has published its membership record.
        return second;
    }

    /** Waits until the console lists a gateway in the given state, and returns its id. */
    public String gatewayId(String state) throws IOException {
        Browser admin = signedIn();
        return Waiting.await()
                .until(
                        () -> new ObjectMapper()
                                .readTree(admin.get("/api/v1/gateways").body()).findParents("state").stream()
                                        .filter(row ->
                                                row.get("state").asString().equals(state))
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow()
                .get("id")
                .asString();
    }

    /** Returns the settings for sign-in through the provider, with {@code roles} as the value of oidc-roles. */
    public static Map<String, String> oidcOptions(Path directory, FakeOidcProvider provider, String roles)
            throws IOException {
        Path secret = Files.writeString(directory.resolve("client-secret"), FakeOidcProvider.SECRET);
        return Map.of(
                "oidc-issuer",
                provider.address().toString(),
                "oidc-client-secret-file",
                secret.toString(),
                "oidc-scopes",
                "profile,groups",
                "oidc-roles",
                roles);
    }

    /** Registers a node through the node port and leaves it connected. Returns its certificate's serial number. */
    public String connect(String namespace, int id) throws IOException {
        DevNamespace issuer = certs.namespace(namespace);
        DevCredentials credentials = issuer.mint(issuer.nodeSpec(id));
        call(id, credentials);
        audit.records();
        return credentials.credential().certificate().getSerialNumber().toString(16);
    }

    /** Lets a node call with an expired token. Returns its certificate's serial number. */
    public String callWithExpiredToken(String namespace, int id) {
        DevNamespace issuer = certs.namespace(namespace);
        Credential credential = issuer.mint(issuer.nodeSpec(id)).credential();
        String token = issuer.tokens()
                .token(issuer.tokens()
                        .specFor(credential.certificate())
                        .issuedAt(Instant.now().minusSeconds(7_200))
                        .expiresAt(Instant.now().minusSeconds(3_600)));
        callRefused(id, new DevCredentials(credential, token), "TOKEN_EXPIRED");
        return credential.certificate().getSerialNumber().toString(16);
    }

    /** Lets a node call with a certificate from a CA that the gateway does not know. */
    public void callWithUntrustedCertificate(String namespace, int id) throws IOException {
        callRefused(
                id,
                configuration(List.of("untrusted"))
                        .namespace("untrusted")
                        .mint(certs.namespace(namespace).nodeSpec(id)),
                "CERTIFICATE_UNTRUSTED");
    }

    private void callRefused(int id, DevCredentials credentials, String reason) {
        assertThatThrownBy(() -> call(id, credentials)).isInstanceOf(StatusRuntimeException.class);
        Waiting.await()
                .until(() -> audit.records().stream()
                        .anyMatch(record -> record.toString().contains(reason)));
    }

    private void call(int id, DevCredentials credentials) throws IOException {
        Credential own = credentials.credential();
        ManagedChannel channel = NettyChannelBuilder.forTarget(gateway.address())
                .sslContext(GrpcSslContexts.forClient()
                        .keyStoreType("JKS")
                        .keyManager(own.key(), own.certificate())
                        .trustManager(certificates.chain().toFile())
                        .build())
                .build();
        channels.add(channel);
        GatewayServiceGrpc.newBlockingStub(channel)
                .withCallCredentials(TestNodePort.bearer(credentials.token()))
                .registerNode(RegisterNodeRequest.newBuilder()
                        .setNodeId(id)
                        .setIpAddress("10.0.0." + id % 256)
                        .setPort(50_051)
                        .setIncarnation(++incarnation)
                        .build());
    }

    /** Lets a registered node report the leader of a term. */
    public void report(String namespace, int reporter, int leader, long term) {
        NodeId id = NodeId.of(reporter);
        gateway.report(
                gateway.registry.of(new NamespaceName(namespace)),
                new ReportLeader(
                        id,
                        state(namespace)
                                .node(id)
                                .orElseThrow()
                                .session()
                                .incarnation()
                                .number(),
                        NodeId.of(leader),
                        term,
                        gateway.clock.instant(),
                        false));
    }

    /** Submits a form as the administrator, and requires that it is accepted. */
    public void submit(String path, Map<String, String> form) throws IOException {
        Browser admin = signedIn();
        Map<String, String> fields = new HashMap<>(form);
        fields.put("csrf", admin.csrf());
        expect(303, admin.post(path, fields));
    }

    /** Returns the id of the newest event that matches a query such as {@code kind=refusal}. */
    public String eventId(String query) throws IOException {
        audit.records();
        return new ObjectMapper()
                .readTree(signedIn().get("/api/v1/audit?" + query).body())
                .requiredAt("/events/0/id")
                .asString();
    }

    /** Waits until the console has announced all earlier changes, and dropped the cached pages that they outdate. */
    public void awaitAnnounced() throws IOException {
        audit.flush();
        gateway.storeRuns();
        console.broadcaster().tickNow().join();
    }

    /** Makes the audit log unwritable until the result is closed, and lets the gateway notice that. */
    public Closeable failAuditLog() throws IOException {
        audit.setFailing(true);
        signedIn();
        assertThatThrownBy(audit::records).isInstanceOf(UncheckedIOException.class);
        return () -> audit.setFailing(false);
    }

    public void join(String namespace, TestNode node) {
        register(namespace, 1, List.of(node));
    }

    /** Changes a registered node's metadata several times. */
    public void update(String namespace, int id, int times) {
        NamespaceRegistry nodes = gateway.registry.of(new NamespaceName(namespace));
        for (int i = 0; i < times; i++) {
            Node node = nodes.state().node(NodeId.of(id)).orElseThrow();
            NodeDetails details = new NodeDetails(
                    node.details().host(), node.details().port(), List.of(), Map.of("step", "r" + node.revision()));
            RegisterNode.Intent intent =
                    new RegisterNode.Intent(node.session().incarnation().number(), 0, node.role(), false, false);
            nodes.submit(new RegisterNode(node.id(), details, intent, Registrations.SETTINGS, Instant.now()))
                    .join();
        }
    }

    /** Writes records of refusals directly to the audit log, whose rate limit would summarize real ones. */
    public void logRefusals(String namespace, int count) throws IOException {
        for (int i = 1; i <= count; i++) {
            AuditEvent refusal = AuditEvent.of(Instant.now(), AuditEvent.Kind.REFUSAL)
                    .in(new NamespaceName(namespace))
                    .refused("TOKEN_EXPIRED");
            if (i % 1_000 == 0 || i == count) {
                gateway.audit.trail().record(refusal);
            } else {
                gateway.audit.trail().enqueue(refusal);
            }
        }
    }

    public NamespaceState state(String namespace) {
        return gateway.registry.of(new NamespaceName(namespace)).state();
    }

    Map<String, String> records(Kind kind) {
        return store.all(kind, (_, _) -> {});
    }

    /** Raises an alarm for the given namespaces, or for the gateway if none are given. */
    public void raiseAlarm(String problem, String... namespaces) {
        Alarm.AlarmType type = Alarm.AlarmType.CONFIGURATION;
        if (namespaces.length == 0) {
            gateway.alarms.raise(Alarm.Subject.of(type), problem, "its consequence", "its remedy");
        }
        for (String name : namespaces) {
            gateway.alarms.raise(
                    Alarm.Subject.of(type, new NamespaceName(name)), problem, "its consequence", "its remedy");
        }
    }

    /** Stores an administrator account, so that the test can sign in with a known password. */
    static FakeRecordStore withAdministrator(FakeRecordStore store) {
        store.put(Kind.ACCOUNT, "admin", """
                {"name":"admin","access":{"everywhere":"ADMINISTRATOR","teams":{},"namespaces":{}},
                 "password_expires_at":null,"password_location":null,"password_by":null,"roles_by":null,
                 "password":"%s","version":"1","edit_version":"1"}""".formatted(cheapHash(PASSWORD)));
        return store;
    }

    /**
     * Returns timing settings under which a server-sent event stream receives events only when data changes. Periodic
     * refresh events and pings never occur, however far a test advances the clock.
     */
    public static LiveTimings changesOnlyTimings(int maxStreams) {
        Duration never = Duration.ofDays(100 * 365);
        return new LiveTimings(maxStreams, Duration.ofMillis(20), Duration.ZERO, never, never);
    }

    /**
     * Advances the console's monotonic clock in steps until the condition holds. A single step might not be enough,
     * because a change in the background can take the place of the event that has become due.
     */
    void advanceTickerUntil(Duration step, Callable<Boolean> condition) {
        Waiting.await().until(() -> {
            ticker.advance(step);
            return condition.call();
        });
    }

    /** Returns the gateway as the pages of an administrator of all namespaces see it. */
    public AdminFacade facade() throws Exception {
        AdminFacade.Factory facades = (AdminFacade.Factory)
                ReflectionSupport.tryToReadFieldValue(AdminConsole.class.getDeclaredField("facades"), console)
                        .get();
        return facades.forRoles(RoleBindings.everywhere(Role.ADMINISTRATOR));
    }

    /** Advances only the monotonic clock of the console's rate limits, caches and events, which is otherwise stopped. */
    public void advanceTicker(Duration time) {
        ticker.advance(time);
    }

    public void advanceTime(Duration time) {
        ticker.advance(time);
        clock.advance(time);
    }

    /**
     * Returns the administrator's password. This is the generated one-time password if the file
     * {@code console-admin-password} exists, and the fixture's fixed password otherwise.
     */
    public String password() throws IOException {
        Path passwordFile = data.resolve("console-admin-password");
        return Files.exists(passwordFile) ? Files.readString(passwordFile).strip() : PASSWORD;
    }

    public Browser newBrowser() {
        return new Browser(certificates, console.port());
    }

    public Browser signedIn() throws IOException {
        Browser browser = newBrowser();
        expect(303, browser.signIn(password()));
        return browser;
    }

    /** Signs in as the administrator, and returns the value of the session cookie. */
    public String newSession() throws IOException {
        return signedIn().cookie();
    }

    /**
     * Creates an account whose password is "the password of " followed by the user name, and returns a browser that is
     * signed in to the account.
     *
     * @param namespaces the namespaces in which the role applies; pass none to grant the role in all namespaces
     */
    public Browser signedIn(String user, String role, String... namespaces) throws IOException {
        Role granted = Role.valueOf(role.toUpperCase(Locale.ROOT));
        RoleBindings access = namespaces.length == 0
                ? RoleBindings.everywhere(granted)
                : RoleBindings.in(List.of(namespaces), granted);
        return signedIn(user, access);
    }

    public Browser signedIn(String user, RoleBindings access) throws IOException {
        String password = "the password of " + user;
        new StoredRecords<>(store, Kind.ACCOUNT, Account.class)
                .replace(
                        user,
                        null,
                        new Account(user, null, access, cheapHash(password), "1", "1", null, null, null, null),
                        List.of());
        store.notifyListeners();
        Browser browser = newBrowser();
        expect(303, browser.signInAs(user, password));
        return browser;
    }

    /**
     * Hashes a password with minimal Argon2 cost parameters to keep tests fast. The console reads the parameters from
     * the hash, so verifying the password is equally cheap.
     */
    private static String cheapHash(String password) {
        return Password.hash(password)
                .addRandomSalt(16)
                .with(Argon2Function.getInstance(64, 1, 1, 32, Argon2.ID))
                .getResult();
    }

    /** Creates an API token as the administrator, and returns its secret. */
    public String createToken(String name, String role, String... namespaces) throws IOException {
        return issue(signedIn(), "/api-tokens", Map.of("token", name, "lifetime", "30d"), role, namespaces);
    }

    /** Submits a form that creates an account or API token, and returns the secret shown on the resulting page. */
    static String issue(Browser manager, String path, Map<String, String> form, String role, String... namespaces) {
        List<Map.Entry<String, String>> fields = new ArrayList<>(form.entrySet());
        fields.add(Map.entry("csrf", manager.csrf()));
        fields.add(Map.entry("role", role));
        fields.add(Map.entry("scope", namespaces.length == 0 ? "all" : ""));
        List.of(namespaces).forEach(name -> fields.add(Map.entry("namespaces", name)));
        return secret(expect(200, manager.post(path, fields, "Sec-Fetch-Site", "same-origin")));
    }

    /** Returns the fields of the account and API token forms that grant {@code role} in all namespaces. */
    static Map<String, String> access(String role) {
        return Map.of("role", role, "scope", "all");
    }

    static Map<String, String> access(String role, String namespace) {
        return Map.of("role", role, "namespaces", namespace);
    }

    static String secret(HttpResponse<String> page) {
        Matcher secret = SECRET.matcher(page.body());
        if (!secret.find()) {
            throw new AssertionError("no secret on " + page.body());
        }
        return secret.group(1);
    }

    private static HttpResponse<String> expect(int status, HttpResponse<String> response) {
        if (response.statusCode() != status) {
            throw new AssertionError(
                    response.request().uri() + " returned " + response.statusCode() + " " + response.body());
        }
        return response;
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        try {
            gateway.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
