package io.rollcall.server.registry;

import io.rollcall.protocol.Adapters;
import io.rollcall.protocol.SupervisorStatus;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The program or library that a node runs, as derived from its registration.
 *
 * @param name one word, such as "etcd" or "Ratis", or an empty string. It is for display only, because a supervised
 *     program can have any name.
 */
public record Software(String name, ClusterKind kind) {
    public static final Software UNKNOWN = new Software("", ClusterKind.IN_MEMORY);

    private static final Map<String, String> RECIPES = Map.of("galera", "Galera", "mongodb", "MongoDB");
    private static final Pattern PROGRAM = Pattern.compile("[\\w.+-]{1,24}");

    /** Derives the software from what a node has registered, and from whether its cluster has disks. */
    public static Software of(NodeDetails node, Bootstrap bootstrap) {
        return new Software(nameOf(node), kindOf(node, bootstrap));
    }

    private static String nameOf(NodeDetails node) {
        return Optional.ofNullable(node.metadata().get(SupervisorStatus.PROGRAM_KEY))
                .filter(PROGRAM.asMatchPredicate())
                .map(program -> RECIPES.getOrDefault(program, program))
                .or(() -> node.capabilities().stream()
                        .filter(Adapters.NAMES::containsKey)
                        .findFirst()
                        .map(Adapters.NAMES::get))
                .orElse("");
    }

    private static ClusterKind kindOf(NodeDetails node, Bootstrap bootstrap) {
        String recovery = node.metadata().get(SupervisorStatus.RECOVERY_KEY);
        if (recovery != null) {
            return recovery.equals(SupervisorStatus.BY_POSITION) ? ClusterKind.SELF_RECOVERING : ClusterKind.SUPERVISED;
        } else if (bootstrap.hasDisks()) {
            return ClusterKind.EMBEDDED_RAFT;
        }
        return node.capabilities().contains(Adapters.TORCHRUN) ? ClusterKind.TORCHRUN : ClusterKind.IN_MEMORY;
    }
}
