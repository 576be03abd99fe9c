package io.rollcall.server.registry;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import io.rollcall.protocol.SupervisorStatus;
import io.rollcall.server.base.identity.NodeId;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the node IDs that a cluster's supervisors have listed in {@code --members}, because only these IDs may recover
 * the cluster (S4). The IDs are stored in {@link Bootstrap#listedMembers}, so they remain after all members have
 * stopped.
 *
 * <p>Any node can publish a list, and claim to be a member. The first list therefore counts only if it comes from the
 * node through which the gateway has learned of the cluster. After that, each listed node can add IDs:
 *
 * <pre>
 *   registration                    --members   listed IDs afterward
 *   node 1 creates the cluster      1,2,3       1,2,3
 *   node 9 claims to be a member    1,2,3,9     1,2,3
 *   node 2 restarts                 1,2,3,4     1,2,3,4
 *   node 3 restarts                 1,2,3       1,2,3,4
 * </pre>
 *
 * <p>A shorter list removes no ID, because it may come from a member whose configuration is outdated.
 *
 * <p>There is no list if the cluster does not run under {@code rollcall run}, or if its first member was adopted
 * without {@code --members}. After a reset or the loss of the registry, there is none until a member registers.
 */
final class ListedMembers {
    /**
     * The maximum length of the stored IDs, in characters, which equals that of one metadata value. If the IDs of all
     * lists together are longer, only those of the latest list are kept.
     */
    private static final int MAX_LENGTH = 1024;

    private ListedMembers() {}

    /** Returns whether the cluster has a list, and that list lacks the node. */
    static boolean omit(Bootstrap bootstrap, NodeId node) {
        return bootstrap.isInitiated()
                && bootstrap.listedMembers() != null
                && !parse(bootstrap.listedMembers()).contains(node.value());
    }

    static Set<Integer> of(Bootstrap bootstrap) {
        return parse(bootstrap.listedMembers());
    }

    /**
     * Returns the state after a node has registered.
     *
     * @param isAdoption whether the gateway has adopted the current epoch from this registration (B7)
     */
    static Bootstrap afterRegistration(Bootstrap bootstrap, NodeId node, NodeDetails details, boolean isAdoption) {
        SortedSet<Integer> published =
                parse(SupervisorStatus.of(details.metadata()).members());
        if (published.isEmpty()) {
            return bootstrap;
        }
        SortedSet<Integer> all = parse(bootstrap.listedMembers());
        if (!isAdoption && !bootstrap.wasStartedBy(node) && !all.contains(node.value())) {
            return bootstrap;
        }
        all.addAll(published);
        String text = Joiner.on(',').join(all);
        return bootstrap.withListedMembers(
                text.length() <= MAX_LENGTH ? text : Joiner.on(',').join(published));
    }

    /** Skips anything that is not a number, because a node can publish any text. */
    private static SortedSet<Integer> parse(@Nullable String list) {
        return Splitter.on(',')
                .splitToStream(Objects.requireNonNullElse(list, ""))
                .map(Ints::tryParse)
                .filter(Objects::nonNull)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
