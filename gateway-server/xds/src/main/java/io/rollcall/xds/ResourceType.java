package io.rollcall.xds;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The supported xDS resource types, in the order in which updates are sent. Referenced resources come before the
 * resources that refer to them (see "Eventual consistency considerations" in the xDS protocol documentation).
 */
enum ResourceType {
    CLUSTERS("envoy.config.cluster.v3.Cluster"),
    ENDPOINTS("envoy.config.endpoint.v3.ClusterLoadAssignment"),
    LISTENERS("envoy.config.listener.v3.Listener"),
    ROUTES("envoy.config.route.v3.RouteConfiguration");

    private static final String PREFIX = "type.googleapis.com/";

    private final String url;

    ResourceType(String messageType) {
        this.url = PREFIX + messageType;
    }

    /** Returns the type with the given URL, or empty if the gateway has no resources of that type. */
    static Optional<ResourceType> of(String url) {
        return Arrays.stream(values()).filter(type -> type.url.equals(url)).findFirst();
    }

    String url() {
        return url;
    }

    /** Returns the name that is used in the audit log and the console. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns whether every response must contain all subscribed resources of this type, so that an absent resource
     * counts as deleted.
     */
    boolean requiresFullState() {
        return this == CLUSTERS || this == LISTENERS;
    }
}
