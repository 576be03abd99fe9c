package io.rollcall.systemtests.harness;

import io.rollcall.devcerts.Member;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.UpdateLeaderRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The calls of a node. Each has a deadline that only detects a hang. */
public final class NodeCalls {
    private NodeCalls() {}

    public static MemberChannel node(RunningGateway gateway, int node) throws IOException {
        Member member = gateway.certs().namespace("alpha").node(node);
        return new MemberChannel(gateway, member.credential(), member.token());
    }

    /** @param target an address that leads to the gateway */
    public static MemberChannel nodeBy(String target, RunningGateway gateway, int node) throws IOException {
        Member member = gateway.certs().namespace("alpha").node(node);
        return new MemberChannel(target, gateway, member.credential(), member.token(), Map.of());
    }

    public static GatewayServiceBlockingStub stub(MemberChannel channel) {
        return GatewayServiceGrpc.newBlockingStub(channel.channel()).withDeadlineAfter(JvmSetup.TIMEOUT);
    }

    public static RegisterNodeResponse register(MemberChannel channel, int node, long incarnation) {
        return stub(channel)
                .registerNode(RegisterNodeRequest.newBuilder()
                        .setNodeId(node)
                        .setIpAddress("10.0.0." + node)
                        .setPort(5000)
                        .setIncarnation(incarnation)
                        .build());
    }

    public static HeartbeatResponse beat(MemberChannel channel, int node, long incarnation) {
        return stub(channel)
                .heartbeat(HeartbeatRequest.newBuilder()
                        .setNodeId(node)
                        .setIncarnation(incarnation)
                        .build());
    }

    public static void lead(MemberChannel channel, int node, long incarnation, long term) {
        var unused = stub(channel)
                .updateLeader(UpdateLeaderRequest.newBuilder()
                        .setLeaderId(node)
                        .setIncarnation(incarnation)
                        .setTerm(term)
                        .build());
    }

    /** The ids of the nodes that are listed. */
    public static List<Integer> listed(MemberChannel channel) {
        return stub(channel).getNodes(GetNodesRequest.getDefaultInstance()).getNodesList().stream()
                .map(NodeInfo::getNodeId)
                .toList();
    }
}
