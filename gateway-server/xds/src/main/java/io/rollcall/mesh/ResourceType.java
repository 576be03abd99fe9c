package io.rollcall.mesh;

import io.rollcall.server.failure.Refusal;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The types of xDS resources that the gateway has, in the order in which changes of them are sent: what others refer to
 * comes first (xDS transport protocol, "Eventual consistency considerations").
 */
enum ResourceType {
    CLUSTERS("envoy.config.cluster.v3.Cluster", true),
    ENDPOINTS("envoy.config.endpoint.v3.ClusterLoadAssignment", false),
    LISTENERS("envoy.config.listener.v3.Listener", true),
    ROUTES("envoy.config.route.v3.RouteConfiguration", false);

    private static final String PREFIX = "type.googleapis.com/";

    private final String url;
    private final boolean isWhole;

    ResourceType(String message, boolean isWhole) {
        this.url = PREFIX + message;
        this.isWhole = isWhole;
    }

    /** @throws io.rollcall.server.failure.RefusedException if the gateway has no such resources */
    static ResourceType of(String url) {
        return Arrays.stream(values())
                .filter(type -> type.url.equals(url))
                .findFirst()
                .orElseThrow(() -> Refusal.BAD_FIELD.because("type_url: (expected: one of "
                        + Arrays.stream(values()).map(ResourceType::url).collect(Collectors.joining(", ")) + ")"));
    }

    String url() {
        return url;
    }

    /** Returns its name in the audit log and for people. */
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether each response has all resources of this type: one that is absent has been deleted. */
    boolean isWhole() {
        return isWhole;
    }
}
