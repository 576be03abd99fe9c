package io.rollcall.adminui.viewer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.https.limits.Caller;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AccessTest {
    @Test
    void i4_onlyAdministratorsOfAllNamespaces_useReservedCapacity() {
        assertThat(Access.everywhere(Role.ADMINISTRATOR).caller("ann")).isEqualTo(Caller.administrator("ann"));
        assertThat(Access.everywhere(Role.VIEWER).caller("ann")).isEqualTo(Caller.in("(all namespaces)", "ann"));
        assertThat(Access.in(List.of("alpha", "beta"), Role.ADMINISTRATOR).caller("ann"))
                .isEqualTo(new Caller("ann", Set.of("alpha", "beta"), false));
    }
}
