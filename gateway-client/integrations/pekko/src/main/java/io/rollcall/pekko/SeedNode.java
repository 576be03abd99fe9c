package io.rollcall.pekko;

import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.cluster.UniqueAddress;

/**
 * Converts between Pekko's addresses and the gateway's nodes. A node publishes its exact Pekko address in its metadata.
 * The host in its registration cannot be used instead, because the gateway normalizes IPv6 addresses, and Pekko would
 * treat a different spelling as a different host.
 */
final class SeedNode {
    private static final String CAPABILITY = "pekko";
    private static final String ADDRESS = "pekko.address";
    private static final String UID = "pekko.uid";

    private SeedNode() {}

    static NodeDescription describe(UniqueAddress self) {
        Address address = self.address();
        return NodeDescription.of(
                        address.getHost().orElseThrow(), address.getPort().orElseThrow())
                .capabilities(CAPABILITY)
                .metadata(Map.of(ADDRESS, address.toString(), UID, Long.toString(self.longUid())));
    }

    /** Returns the node's address, or empty if this extension did not register the node. */
    static Optional<UniqueAddress> addressOf(Node node) {
        String address = node.metadata().get(ADDRESS);
        String uid = node.metadata().get(UID);
        return node.capabilities().contains(CAPABILITY) && address != null && uid != null
                ? Optional.of(new UniqueAddress(AddressFromURIString.parse(address), Long.parseLong(uid)))
                : Optional.empty();
    }
}
