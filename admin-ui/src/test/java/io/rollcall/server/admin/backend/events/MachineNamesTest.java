package io.rollcall.server.admin.backend.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MachineNamesTest {
    private static final Instant ENROLLED = Instant.EPOCH;

    private final MachineNames names = new MachineNames((namespace, name) -> Optional.of(new EnrolledIdentity(
            new ManagedNamespace.Ref(namespace, "id"),
            name,
            "key",
            null,
            null,
            null,
            "web-" + name.name(),
            false,
            null,
            ENROLLED,
            ENROLLED,
            1,
            "",
            null)));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Node 12 became the leader in term 2 | Node 12 (web-12) became the leader in term 2
            nodes 1, 2 and 3 failed             | nodes 1 (web-1), 2 (web-2) and 3 (web-3) failed
            node 1 reported "node 2 costs $1"   | node 1 (web-1) reported "node 2 costs $1"
            node 1 and 5 others                 | node 1 (web-1) and 5 others
            revoke-node node/3 of alpha     | revoke-node node/3 (web-3) of alpha
            """)
    void aNode_isNamed_unlessItEnrolledLater(String text, String named) {
        assertThat(names.addTo(text, "alpha", ENROLLED.plusSeconds(1))).isEqualTo(named);
        assertThat(names.addTo(text, "alpha", ENROLLED.minusSeconds(1))).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nodes 10-17", "run 'rollcall node remove alpha node/3'", "node 99999999999", "3 nodes"})
    void otherNumbers_areUnchanged(String text) {
        assertThat(names.addTo(text, "alpha", Instant.MAX)).isEqualTo(text);
    }
}
