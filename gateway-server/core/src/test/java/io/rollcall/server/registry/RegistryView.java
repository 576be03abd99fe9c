package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.leader.LeaderConflict;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Renders a namespace's state in the format of {@link RegistryModel#view}. */
final class RegistryView {
    private RegistryView() {}

    static String of(NamespaceState state) {
        return "epoch " + state.bootstrap().epoch() + " bootstrap node "
                + name(state.bootstrap().bootstrapNode())
                + (state.bootstrap().confirmed() ? " confirmed" : "") + "\nterm "
                + state.leader().term() + " elected " + number(state.leader().elected()) + " leader "
                + name(state.leader().leader()) + " conflict "
                + conflict(state.leader().conflict()) + "\n"
                + state.nodes().values().stream().map(RegistryView::line).collect(Collectors.joining("\n"))
                + "\nsuspected " + state.suspected() + " failed " + state.failed() + "\nmay return "
                + ExpiredMember.allIn(state).stream()
                        .filter(member -> !member.hasExited())
                        .map(member -> member.session().node())
                        .toList();
    }

    private static String line(Node node) {
        return name(node.session()) + " " + node.status().wireName() + "@"
                + node.statusSince().getEpochSecond() + " port "
                + node.details().port() + " epoch " + node.epoch() + " joined@"
                + node.joinedAt().getEpochSecond() + (node.role().isJoining() ? " joining" : "")
                + (node.role().isLeaderEligible() ? "" : " ineligible")
                + (node.role().isUnready() ? " unready" : "");
    }

    private static String name(@Nullable Session session) {
        if (session == null) {
            return "null";
        }
        boolean isImplicit = session.incarnation().implicit();
        return session.node() + "/"
                + (isImplicit ? "implicit" : session.incarnation().number());
    }

    private static int number(@Nullable NodeId node) {
        return node == null ? -1 : node.value();
    }

    private static @Nullable String conflict(@Nullable LeaderConflict conflict) {
        return conflict == null ? null : conflict.claimant() + " by " + conflict.reporter();
    }
}
