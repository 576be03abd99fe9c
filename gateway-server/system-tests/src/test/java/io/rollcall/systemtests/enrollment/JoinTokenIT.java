package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.issuer.PemText;
import io.rollcall.join.JoinToken;
import io.rollcall.join.KeyFingerprint;
import io.rollcall.net.HostPort;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.EnrollmentClient.Reply;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.RegisterNodeRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Enrolls keys with join tokens over the real enrollment port. */
@Tag("etcd")
class JoinTokenIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(GatewayBuilder::enrollment);

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final EnrollingGateway admin = new EnrollingGateway(gateway);
    private String namespace;

    @BeforeEach
    void createNamespace() throws Exception {
        namespace = admin.newNamespace();
    }

    private EnrollmentClient newKey() {
        return new EnrollmentClient(namespace);
    }

    @Test
    void e1_theCertificateIsForTheNodesKey_andTheGatewayChoosesTheIdentity() throws Exception {
        EnrollmentClient key = newKey();
        JoinToken token = admin.token(namespace, 1);

        Reply reply = key.enroll(gateway, JoinToken.parse(token.format()));

        assertThat(reply.identity()).isEqualTo("node/1");
        assertThat(KeyFingerprint.of(reply.certificate().getPublicKey())).isEqualTo(key.fingerprint());
        reply.certificate().verify(PemText.certificate(reply.field("bundle")).getPublicKey());
        assertThat(KeyFingerprint.of(
                        PemText.certificate(reply.field("gateway_ca")).getPublicKey()))
                .isEqualTo(token.pin());
        assertThat(reply.body().get("targets").get(0).asText()).isEqualTo(gateway.target());
        assertThat(token.addresses()).map(HostPort::toString).containsExactly(gateway.enrollAddress());
        assertThat(reply.body().get("renew_after").asLong()).isBetween(1_620L, 1_980L);
        try (MemberChannel node = reply.connect(gateway)) {
            RegisterNodeRequest request = RegisterNodeRequest.newBuilder()
                    .setNodeId(1)
                    .setIpAddress("10.0.0.1")
                    .setPort(7000)
                    .build();
            assertThat(GatewayServiceGrpc.newBlockingStub(node.channel())
                            .registerNode(request)
                            .getIsBootstrap())
                    .isTrue();
        }
    }
}
