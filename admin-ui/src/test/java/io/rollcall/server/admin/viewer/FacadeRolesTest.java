package io.rollcall.server.admin.viewer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.state.CertificateBlock;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.IdentityName;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.MemberCertificate;
import io.rollcall.server.tenant.state.NamespaceRecord;
import io.rollcall.server.tenant.state.StoredTrust;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that every change of the facade tests the user's role before it uses the core. No request can show this,
 * because {@code AuditedActions} refuses it earlier. The facades have no core here, so a permitted change fails with a
 * {@link NullPointerException}.
 */
@SuppressWarnings("NullAway")
class FacadeRolesTest {
    private static final Set<String> GATEWAY_WIDE = Set.of(
            "dismissGateway",
            "applyNamespace",
            "createNamespace",
            "configureNamespace",
            "deleteNamespace",
            "rotateCa",
            "create",
            "setMaxNamespaces",
            "delete");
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
            null,
            NamespaceRecord.Source.API,
            NamespaceSettings.NONE,
            null,
            new StoredTrust(Map.of(), Map.of()));
    private static final Map<Class<?>, Object> ARGUMENTS = Map.ofEntries(
            Map.entry(String.class, "alpha"),
            Map.entry(int.class, 7),
            Map.entry(NamespaceSettings.class, NamespaceSettings.NONE.with(Setting.QUOTA_NODES, "5")),
            Map.entry(long.class, 1L),
            Map.entry(boolean.class, true),
            Map.entry(EnrolledIdentity.class, IDENTITY),
            Map.entry(NamespaceRecord.class, NAMESPACE),
            Map.entry(MemberCertificate.class, CERTIFICATE),
            Map.entry(CertificateBlock.class, new CertificateBlock(CERTIFICATE, "ana", Instant.EPOCH, "stolen")));

    @Test
    void i1_everyChange_requiresItsRole() {
        checkChanges(Role.OPERATOR, access -> new RegistryFacade(null, null, access));
        checkChanges(Role.ADMINISTRATOR, access -> AdminFacade.Factory.of(null).forRoles(access));
        checkChanges(Role.ADMINISTRATOR, access -> new AdmissionFacade(null, null, null, null, access));
        checkChanges(Role.ADMINISTRATOR, access -> new TeamFacade(null, access));
        checkChanges(Role.ADMINISTRATOR, access -> new EnrollmentFacade(null, null, null, access));
    }

    private static void checkChanges(Role required, Function<RoleBindings, Object> facades) {
        Object withLowerRole =
                facades.apply(RoleBindings.everywhere(required == Role.OPERATOR ? Role.VIEWER : Role.OPERATOR));
        Stream<Method> changes = Stream.of(withLowerRole.getClass().getMethods())
                .filter(method -> List.of(method.getParameterTypes()).contains(Actor.class)
                        || List.of(method.getExceptionTypes()).contains(ChangeRefusedException.class));

        assertThat(changes).isNotEmpty().allSatisfy(change -> {
            boolean isGatewayWide = GATEWAY_WIDE.contains(change.getName());
            RoleBindings inAlpha = RoleBindings.in(List.of("alpha"), required);
            RoleBindings elsewhere = isGatewayWide ? inAlpha : RoleBindings.in(List.of("beta"), required);
            RoleBindings sufficient = isGatewayWide ? RoleBindings.everywhere(required) : inAlpha;
            String refusal = RoleBindings.missingRoleMessage(required, isGatewayWide ? NamespaceName.GATEWAY : "alpha");
            Object[] arguments =
                    Stream.of(change.getParameterTypes()).map(ARGUMENTS::get).toArray();

            assertThatThrownBy(() -> change.invoke(withLowerRole, arguments)).hasRootCauseMessage(refusal);
            assertThatThrownBy(() -> change.invoke(facades.apply(elsewhere), arguments))
                    .hasRootCauseMessage(refusal);
            assertThatThrownBy(() -> change.invoke(facades.apply(sufficient), arguments))
                    .hasCauseInstanceOf(NullPointerException.class);
        });
    }
}
