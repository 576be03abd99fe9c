package io.rollcall.server.admin.viewer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Throwables;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.rollcall.server.admin.FakeRecordStore;
import io.rollcall.server.admin.TestBackend;
import io.rollcall.server.admin.namespace.NamespaceFacade;
import io.rollcall.server.admin.team.TeamFacade;
import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.authority.ManagedNamespaces;
import io.rollcall.server.tenant.blocklist.CertificateBlock;
import io.rollcall.server.tenant.blocklist.MemberCertificate;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Mode;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Step;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import io.rollcall.server.tenant.namespace.record.StoredTrust;
import java.io.IOException;
import java.lang.reflect.Method;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that every change of the facade tests the user's role before it uses the core. No request can show this,
 * because {@code AuditedActions} refuses it earlier. The facades have only an empty table of namespaces here, so a
 * permitted change fails for lack of the rest.
 */
@SuppressWarnings("NullAway")
class FacadeRolesTest {
    private static final Set<String> GATEWAY_WIDE = Set.of("dismiss", "rotateCa", "setMaxNamespaces", "delete");
    private static final Set<String> BY_OPERATORS = Set.of(
            "mute", "unmute", "evictNode", "removeStoppedNode", "removeRevokedNode", "clearLeader", "resetBootstrap");

    private static final Actor ANA = new Actor("ana", "10.4.7.2", List.of());
    private static final MemberCertificate CERTIFICATE = new MemberCertificate("alpha/node/7", "1f");
    private static final EnrolledIdentity IDENTITY = new EnrolledIdentity(
            new ManagedNamespace.Ref("alpha", "1"),
            IdentityName.node(7),
            "key",
            null,
            null,
            null,
            null,
            false,
            null,
            Instant.EPOCH,
            Instant.EPOCH,
            1,
            "",
            null);
    private static final NamespaceRecord NAMESPACE = new NamespaceRecord(
            "alpha",
            "1",
            0,
            null,
            NamespaceRecord.Source.API,
            NamespaceSettings.NONE,
            null,
            new StoredTrust(Map.of(), Map.of()),
            null,
            null);
    private static final Map<Class<?>, Object> ARGUMENTS = Map.ofEntries(
            Map.entry(String.class, "alpha"),
            Map.entry(Actor.class, ANA),
            Map.entry(int.class, 7),
            Map.entry(long.class, 1L),
            Map.entry(boolean.class, true),
            Map.entry(EnrolledIdentity.class, IDENTITY),
            Map.entry(NamespaceRecord.class, NAMESPACE),
            Map.entry(MemberCertificate.class, CERTIFICATE),
            Map.entry(CertificateBlock.class, new CertificateBlock(CERTIFICATE, "ana", Instant.EPOCH, "stolen")));

    private final AdminFacade.Factory facades;

    FacadeRolesTest() throws IOException {
        Namespaces none =
                new Namespaces(new FakeRecordStore(), (_, _, _) -> {}, TestQuotas.unlimitedBudget(), Clock.systemUTC());
        facades = AdminFacade.Factory.of(TestBackend.of(
                new EnrollmentState(new ManagedNamespaces(none, null, null, null, null), null, null, null, null)));
    }

    @Test
    @Tag("e2e")
    void i1_everyChange_requiresItsRole() {
        List<Class<?>> subjects = new ClassFileImporter()
                .importPackages("io.rollcall.server.admin").stream()
                        .filter(type -> type.getSimpleName().endsWith("Facade")
                                && type.tryGetConstructor(AdminFacade.class).isPresent())
                        .<Class<?>>map(JavaClass::reflect)
                        .toList();
        int checked = 0;
        for (Class<?> subject : subjects) {
            for (Method method : subject.getMethods()) {
                if (List.of(method.getParameterTypes()).contains(Actor.class)
                        || List.of(method.getExceptionTypes()).contains(ChangeRefusedException.class)) {
                    Object[] arguments = Stream.of(method.getParameterTypes())
                            .map(ARGUMENTS::get)
                            .toArray();
                    check(
                            method.getName(),
                            BY_OPERATORS.contains(method.getName()) ? Role.OPERATOR : Role.ADMINISTRATOR,
                            GATEWAY_WIDE.contains(method.getName()) || subject == TeamFacade.class,
                            facade -> method.invoke(
                                    subject.getConstructor(AdminFacade.class).newInstance(facade), arguments));
                    checked++;
                }
            }
        }
        assertThat(checked).isEqualTo(20);
    }

    @Test
    void i1_aChangeOfANamespace_requiresTheRoleThatItsKeysNeed() {
        for (NamespaceKey<?> key : NamespaceKey.settings()) {
            NamespaceDocument reset =
                    new NamespaceDocument(new NamespaceName("alpha"), null, NamespaceSettings.NONE, Set.of(key), null);
            boolean isGatewayWide = !Set.of("bootstrap-policy", "heartbeat-interval", "node-timeout")
                    .contains(key.name());
            check(
                    key.name(),
                    Role.ADMINISTRATOR,
                    isGatewayWide,
                    facade ->
                            new NamespaceFacade(facade).update(NAMESPACE, reset).apply(ANA, Step.STORE));
            for (Mode mode : Mode.values()) {
                check(
                        key + " " + mode,
                        Role.ADMINISTRATOR,
                        true,
                        facade ->
                                new NamespaceFacade(facade).change(reset, mode).apply(ANA, Step.STORE));
            }
        }
    }

    private interface Attempt {
        Object run(AdminFacade facade) throws Exception;
    }

    private void check(String name, Role required, boolean isGatewayWide, Attempt change) {
        RoleBindings lowerRole = RoleBindings.everywhere(required == Role.OPERATOR ? Role.VIEWER : Role.OPERATOR);
        RoleBindings inAlpha = RoleBindings.in(List.of("alpha"), required);
        RoleBindings elsewhere = isGatewayWide ? inAlpha : RoleBindings.in(List.of("beta"), required);
        RoleBindings sufficient = isGatewayWide ? RoleBindings.everywhere(required) : inAlpha;
        String refusal = RoleBindings.missingRoleMessage(required, isGatewayWide ? NamespaceName.GATEWAY : "alpha");

        assertThat(failure(change, lowerRole)).as(name).hasMessage(refusal);
        assertThat(failure(change, elsewhere)).as(name).hasMessage(refusal);
        assertThat(failure(change, sufficient))
                .as(name)
                .satisfiesAnyOf(
                        failure -> assertThat(failure).isInstanceOf(NullPointerException.class),
                        failure -> assertThat(failure).hasMessageContaining("alpha is not a managed namespace"));
    }

    private Throwable failure(Attempt change, RoleBindings roles) {
        return Throwables.getRootCause(catchThrowable(() -> change.run(facades.forRoles(roles))));
    }
}
