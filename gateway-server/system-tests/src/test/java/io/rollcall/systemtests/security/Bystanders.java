package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetStatsRequest;
import java.util.List;

/**
 * Legitimate clients in the namespaces "alpha" and "beta", used to check that an attack had no effect. After an attack,
 * both namespaces must be unchanged, these clients must still be served, and the gateway must not have logged an
 * internal error.
 */
final class Bystanders implements AutoCloseable {
    private final RunningGateway gateway;
    private final List<MemberChannel> operators;
    private final MemberChannel node;
    private List<Long> revisions;
    private int linesRead;

    /** Connects the clients and records the current revision of each namespace. */
    Bystanders(RunningGateway gateway) throws Exception {
        this.gateway = gateway;
        DevNamespace alpha = gateway.certs().namespace("alpha");
        DevNamespace beta = gateway.certs().namespace("beta");
        operators = List.of(channel(alpha.operator()), channel(beta.operator()));
        node = channel(alpha.node(5));
        revisions = revisions();
    }

    private MemberChannel channel(DevCredentials credentials) throws Exception {
        return new MemberChannel(gateway, credentials.credential(), credentials.token());
    }

    private List<Long> revisions() {
        return operators.stream().map(Bystanders::revision).toList();
    }

    private static long revision(MemberChannel channel) {
        return GatewayServiceGrpc.newBlockingStub(channel.channel())
                .withDeadlineAfter(JvmSetup.TIMEOUT)
                .getStats(GetStatsRequest.getDefaultInstance())
                .getRevision();
    }

    /**
     * Asserts that, since this method was last called, neither namespace's revision has changed and the gateway has
     * logged no internal error.
     */
    void assertUndisturbed() {
        List<Long> before = revisions;
        revisions = revisions();
        List<String> lines = List.copyOf(gateway.log());
        List<String> newLines = lines.subList(linesRead, lines.size());
        linesRead = lines.size();
        assertThat(revisions).as("revisions of alpha and beta").isEqualTo(before);
        assertThat(revision(node)).isEqualTo(revisions.getFirst());
        assertThat(newLines).noneMatch(line -> line.contains("Incident ")).noneMatch(line -> line.startsWith("\tat "));
    }

    @Override
    public void close() throws InterruptedException {
        for (MemberChannel operator : operators) {
            operator.close();
        }
        node.close();
    }
}
