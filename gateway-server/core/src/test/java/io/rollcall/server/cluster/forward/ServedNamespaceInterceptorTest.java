package io.rollcall.server.cluster.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.SteppedRegistry;
import io.rollcall.server.testing.DiscardingAuditSink;
import io.rollcall.server.testing.FakeRegistryStore;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

class ServedNamespaceInterceptorTest {
    private static final CallIdentity NODE =
            CallIdentity.forwarded("spiffe://rollcall.dev/ns/alpha/node/1", "10.0.0.1:5000", "1f", "t1");

    /** The forwarding gateway retries after {@code NOT_OWNER}, but returns other refusals to the node. */
    @Test
    void aForwardedWrite_isRefusedWithNotOwner_untilItsNamespaceIsServed() throws Exception {
        Registry registry = new SteppedRegistry(
                        new FakeRegistryStore(), new DiscardingAuditSink(), List.of(), List.of(), () -> 0)
                .registry();
        ServerCall.Listener<Object> service = new ServerCall.Listener<>() {};
        Callable<ServerCall.Listener<Object>> write = Context.current()
                .withValue(CurrentCall.KEY, NODE)
                .wrap(() -> new ServedNamespaceInterceptor(registry)
                        .interceptCall(null, new Metadata(), (_, _) -> service));

        assertThatThrownBy(write::call)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.NOT_OWNER));
        registry.serve(new NamespaceName("alpha"));
        assertThat(write.call()).isSameAs(service);
    }
}
