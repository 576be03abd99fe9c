package io.rollcall.server.admin.viewer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.access.https.limits.Requester;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RoleBindingsTest {
    @Test
    void i4_onlyAdministratorsOfAllNamespaces_useReservedCapacity() {
        assertThat(RoleBindings.everywhere(Role.ADMINISTRATOR).caller("ann")).isEqualTo(Requester.administrator("ann"));
        assertThat(RoleBindings.everywhere(Role.VIEWER).caller("ann"))
                .isEqualTo(Requester.in("(all namespaces)", "ann"));
        assertThat(RoleBindings.in(List.of("alpha", "beta"), Role.ADMINISTRATOR).caller("ann"))
                .isEqualTo(new Requester("ann", Set.of("alpha", "beta"), false));
    }
}
