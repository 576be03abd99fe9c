package io.rollcall.server.registry;

import io.rollcall.server.base.identity.Session;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The process of a suspected or expired session that prevents the next epoch, for a waiting node to look up (B4). */
public record MemberProcess(Session session, NodeProcess process) {

    /** Returns the processes that {@code caller} can look up, at most {@value EpochWait#MAX_PROBED}. */
    static List<MemberProcess> toCheckBy(Node caller, NamespaceState state, BootstrapPolicy policy) {
        NodeProcess own = caller.details().process();
        if (own == null) {
            return List.of();
        }
        return obstacles(state, policy)
                .filter(member -> own.canCheck(member.process))
                .limit(EpochWait.MAX_PROBED)
                .toList();
    }

    private static Stream<MemberProcess> obstacles(NamespaceState state, BootstrapPolicy policy) {
        if (!state.bootstrap().confirmed()) {
            return ofSuspected(state.joiningBootstrapNode().stream());
        } else if (state.bootstrap().needsReset(policy)) {
            return Stream.empty();
        }
        return Stream.concat(
                ofSuspected(state.liveMembers()),
                FormerMember.allIn(state).stream()
                        .flatMap(member -> member instanceof FormerMember.Local(var stored, var process)
                                ? of(stored.session(), process)
                                : Stream.empty()));
    }

    private static Stream<MemberProcess> ofSuspected(Stream<Node> nodes) {
        return nodes.filter(node -> node.status() == NodeStatus.SUSPECTED)
                .flatMap(node -> of(node.session(), node.details().process()));
    }

    private static Stream<MemberProcess> of(Session session, @Nullable NodeProcess process) {
        return process == null ? Stream.empty() : Stream.of(new MemberProcess(session, process));
    }
}
