package io.rollcall.server.api.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import io.rollcall.server.registry.Branches;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.SynchronousNamespace;
import io.rollcall.v1.GatewayProto;
import io.rollcall.v1.GetLeaderResponse;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.WatchNodesResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Verifies that the common reply fields, such as the revision, epoch, registry id and branch, are set in every reply
 * type that has them.
 */
class ReplyEnvelopeTest {
    private final ReplyEnvelope envelope = new ReplyEnvelope("the-registry", Freshness.ALWAYS_CURRENT);

    /**
     * Returns a state in which node 1 has registered and reported itself as leader for term 7. The state is on branch
     * 99 (a branch is comparable to a PostgreSQL timeline).
     */
    private static NamespaceState state() {
        SynchronousNamespace alpha = new SynchronousNamespace();
        alpha.register(1, 11);
        alpha.report(1, 11, 1, 7);
        return at(alpha.state(), alpha.state().revision());
    }

    private static NamespaceState at(NamespaceState state, long revision) {
        return NamespaceState.of(
                revision,
                state.bootstrap(),
                state.leader(),
                state.nodes(),
                state.endedSessions(),
                Branches.of(List.of(new Branches.Branch(99, 1))));
    }

    @Test
    void everyGatewayReply_hasAllOfItsCommonFieldsSet() {
        NamespaceState state = state();
        Map<String, Object> expected = Map.of(
                "revision",
                state.revision(),
                "epoch",
                state.bootstrap().epoch(),
                "registry_id",
                "the-registry",
                "branch",
                99L,
                "registry_version",
                (int) state.revision(),
                "term",
                7L);
        assertThat(state.revision()).isPositive();
        for (MethodDescriptor method :
                GatewayProto.getDescriptor().findServiceByName("GatewayService").getMethods()) {
            DynamicMessage reply = envelope.stamp(DynamicMessage.newBuilder(method.getOutputType()), state)
                    .build();
            Map<String, Object> present = new HashMap<>(expected);
            present.keySet().removeIf(name -> method.getOutputType().findFieldByName(name) == null);
            Map<String, Object> actual = new HashMap<>();
            for (Map.Entry<FieldDescriptor, Object> field : reply.getAllFields().entrySet()) {
                actual.put(field.getKey().getName(), field.getValue());
            }
            assertThat(actual).as(method.getName()).isEqualTo(present).containsKey("branch");
        }
    }

    @Test
    void theLegacyRegistryVersion_isCappedAtTheMaximumInt() {
        assertThat(version(Integer.MAX_VALUE - 1L)).isEqualTo(Integer.MAX_VALUE - 1);
        assertThat(version(Integer.MAX_VALUE)).isEqualTo(Integer.MAX_VALUE);
        assertThat(version(Integer.MAX_VALUE + 1L)).isEqualTo(Integer.MAX_VALUE);
        assertThat(version(1L << 40)).isEqualTo(Integer.MAX_VALUE);
    }

    private int version(long revision) {
        GetLeaderResponse reply = envelope.stamp(GetLeaderResponse.newBuilder(), at(state(), revision))
                .build();
        assertThat(reply.getRevision()).isEqualTo(revision);
        return reply.getRegistryVersion();
    }

    @Test
    void aWatchMessage_canDescribeAPastRevision() {
        WatchNodesResponse message =
                envelope.stampRevision(WatchNodesResponse.newBuilder(), 3, 2, 5).build();
        assertThat(message)
                .isEqualTo(WatchNodesResponse.newBuilder()
                        .setRevision(3)
                        .setEpoch(2)
                        .setRegistryId("the-registry")
                        .setBranch(5)
                        .build());
    }

    @Test
    void aMessageThatIsNotAReply_causesAnInternalError() {
        assertThatThrownBy(() -> envelope.stamp(NodeInfo.newBuilder(), state()))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("rollcall.v1.NodeInfo has no field registry_id");
    }
}
