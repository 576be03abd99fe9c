package io.rollcall.server.admin.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.NamespaceName;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EventQueryTest {
    private static final GatewayEvent OWN =
            SampleEvents.change(1, "alpha", 10, 7, "Node 7 registered", "node 7 registered");
    private static final GatewayEvent OTHER =
            SampleEvents.change(2, "beta", 10, 7, "Node 7 registered", "node 7 registered");
    private static final GatewayEvent UNAUTHENTICATED =
            SampleEvents.refusal(3, "", 10, "node/7", "CERTIFICATE_UNTRUSTED", "not signed by a trusted CA");

    @Test
    void i1_restrictedQuery_neverMatchesOtherNamespacesOrGatewayEvents() {
        EventQuery query = EventQuery.newest(10, EventFilter.ALL).within(Set.of("alpha"));
        assertThat(query.matches(OWN)).isTrue();
        assertThat(query.matches(OTHER)).isFalse();
        assertThat(query.matches(UNAUTHENTICATED)).isFalse();
        assertThat(query.inNamespace("beta").matches(OTHER)).isFalse();
        assertThat(query.inNamespace(NamespaceName.GATEWAY).matches(UNAUTHENTICATED))
                .isFalse();
        assertThat(query.olderThan(SampleEvents.id("", 4)).matches(UNAUTHENTICATED))
                .isFalse();
    }

    @Test
    void eventsWithoutANamespace_belongToTheGateway() {
        EventQuery gateway = EventQuery.newest(10, EventFilter.ALL).inNamespace(NamespaceName.GATEWAY);
        assertThat(gateway.matches(UNAUTHENTICATED)).isTrue();
        assertThat(gateway.matches(OWN)).isFalse();
    }
}
