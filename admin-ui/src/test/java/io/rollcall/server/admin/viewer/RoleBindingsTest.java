package io.rollcall.server.admin.viewer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.access.https.limits.Requester.Payer;
import io.rollcall.server.base.identity.Tenant;
import io.rollcall.server.base.identity.Tenants;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RoleBindingsTest {
    @Test
    void i4_aTokensRequests_areChargedToItsOwner() {
        RoleBindings access = RoleBindings.in(List.of("alpha"), Role.VIEWER);
        assertThat(List.of("ann", "ann#laptop", "oidc/a%23b#laptop", "team/ml#ci", "token/job"))
                .map(name -> access.caller(name, new Tenants()).user())
                .containsExactly("ann", "ann", "oidc/a%23b", "team/ml", "token/job");
    }

    @Test
    void i4_onlyAdministratorsOfAllNamespaces_useReservedCapacity() {
        assertThat(RoleBindings.everywhere(Role.ADMINISTRATOR).caller("ann", new Tenants()))
                .isEqualTo(Requester.administrator("ann"));
        assertThat(RoleBindings.everywhere(Role.VIEWER).caller("ann", new Tenants()))
                .isEqualTo(Requester.in("(all namespaces)", "ann"));
        assertThat(RoleBindings.in(List.of("alpha", "beta"), Role.ADMINISTRATOR).caller("ann", new Tenants()))
                .isEqualTo(new Requester(
                        "ann",
                        Set.of(new Payer(Tenant.single("alpha"), "alpha"), new Payer(Tenant.single("beta"), "beta")),
                        false));
    }
}
