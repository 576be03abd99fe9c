package io.rollcall.systemtests.harness;

import static org.awaitility.Awaitility.await;

import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.jointoken.JoinTokenFacade;
import io.rollcall.server.admin.namespace.NamespaceFacade;
import io.rollcall.server.admin.node.IdentityFacade;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceKind;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.authority.MasterKey;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.change.Creator;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Mode;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Step;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Administers an in-process gateway that was built with {@link GatewayBuilder#enrollment}, without the console's
 * sign-in, roles and rate limits. Join tokens lead to this gateway only, unless {@code --enroll-addresses} is set.
 */
public record EnrollingGateway(InProcessGateway gateway) implements AutoCloseable {
    public static final Actor ADMIN = new Actor(
            new Administrator(Creator.ofUser("admin", null, null, Stream.empty()), List.of(), null, null), "127.0.0.1");

    private static final AtomicInteger NAMES = new AtomicInteger();

    public static EnrollingGateway start(GatewayBuilder builder) throws IOException {
        return new EnrollingGateway(builder.enrollment().start());
    }

    /** Writes a new master key, unless the file exists. */
    public static Path masterKey(Path file) {
        try {
            if (!Files.exists(file)) {
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
                Files.writeString(file, MasterKey.generate(new SecureRandom()));
            }
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all operations. Pass {@link #ADMIN} as the actor. */
    public AdminFacade admin() {
        return gateway.enrollment();
    }

    /** Creates a managed namespace with a new name, and returns that name. */
    public String newNamespace() throws IOException, ChangeRefusedException {
        return newNamespace(NamespaceSettings.NONE);
    }

    public String newNamespace(NamespaceSettings settings) throws IOException, ChangeRefusedException {
        String name = "managed-" + NAMES.incrementAndGet();
        createNamespace(name, settings);
        return name;
    }

    /**
     * Creates a managed namespace. Unless the settings have their own timeouts, it gets the gateway's instead of the
     * shorter ones of a managed namespace, because most tests register nodes that send no heartbeats.
     */
    public void createNamespace(String name, NamespaceSettings settings) throws IOException, ChangeRefusedException {
        NamespaceFacade namespaces = new NamespaceFacade(admin());
        NamespaceSettings gateways = timeouts(namespaces.defaults(NamespaceKind.EXTERNAL));
        boolean needsTimeouts = !NamespaceSettings.includesTimeout(settings.keys())
                && !gateways.equals(timeouts(namespaces.defaults(NamespaceKind.MANAGED)));
        NamespaceDocument document =
                new NamespaceDocument(new NamespaceName(name), needsTimeouts ? settings.withAll(gateways) : settings);
        namespaces.change(document, Mode.CREATE).apply(ADMIN, Step.STORE);
    }

    private static NamespaceSettings timeouts(NamespaceSettings settings) {
        return settings.only(key -> NamespaceSettings.includesTimeout(List.of(key)));
    }

    /** Resets the keys {@code resets}, and then applies the settings. Other keys keep their values. */
    public void configure(String name, NamespaceSettings settings, NamespaceKey<?>... resets)
            throws IOException, ChangeRefusedException {
        NamespaceDocument document =
                new NamespaceDocument(new NamespaceName(name), null, settings, Set.of(resets), null);
        new NamespaceFacade(admin())
                .update(admin().record(name).orElseThrow(), document)
                .apply(ADMIN, Step.STORE);
    }

    /** Creates a token for the next free node ids. */
    public JoinToken token(String namespace, int uses) throws IOException, ChangeRefusedException {
        return token(namespace, new JoinTokenOptions(null, NodeIdRange.DEFAULT, uses, Duration.ofHours(1), false, ""));
    }

    /** Creates a token for one identity, such as {@code node/3}. */
    public JoinToken token(String namespace, String identity) throws IOException, ChangeRefusedException {
        return token(
                namespace, new JoinTokenOptions(IdentityName.parse(identity), null, 1, Duration.ofHours(1), false, ""));
    }

    public JoinToken token(String namespace, JoinTokenOptions options) throws IOException, ChangeRefusedException {
        return new JoinTokenFacade(admin()).create(ADMIN, namespace, options).token();
    }

    /** Revokes an identity, and returns the id of the join token that was revoked with it, if any. */
    public Optional<String> revoke(String namespace, IdentityName name) throws IOException, ChangeRefusedException {
        return new IdentityFacade(admin()).revoke(ADMIN, awaitIdentity(namespace, name), "stolen");
    }

    public void forget(String namespace, IdentityName name) throws IOException, ChangeRefusedException {
        new IdentityFacade(admin()).forget(ADMIN, awaitIdentity(namespace, name));
    }

    /** The identity may have just enrolled at another gateway. */
    private EnrolledIdentity awaitIdentity(String namespace, IdentityName name) {
        return await().until(() -> new IdentityFacade(admin()).find(namespace, name), Optional::isPresent)
                .orElseThrow();
    }

    /** Enrolls a node, and returns the bootstrap policy that the gateway reports to that node. */
    public String activePolicy(String namespace) throws Exception {
        try (MemberChannel node = new EnrollmentClient(namespace)
                .enroll(gateway, token(namespace, 1))
                .connect(gateway)) {
            return NodeCalls.bootstrapPolicy(node);
        }
    }

    @Override
    public void close() {
        gateway.close();
    }
}
