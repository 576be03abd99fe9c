package io.rollcall.xds;

import io.rollcall.server.base.error.Refusal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A client's subscription to one resource type, together with the resource versions that were sent to the client. Each
 * version is sent once, whether the client accepts or rejects that version. A resource is sent again only if the
 * resource changes or the client resubscribes to it.
 *
 * <p>This class is not thread-safe.
 */
final class ResourceSubscription {
    /**
     * The resource name that means "all resources". To request all clusters, Envoy sends either this name or an empty
     * list of names.
     */
    private static final String WILDCARD = "*";

    private static final int MAX_RESPONSE_BYTES = EncodedEndpoints.MAX_SHARD_BYTES;

    private final ResourceType type;
    private boolean isNew = true;
    private Set<String> names = Set.of();
    private boolean isWildcard;
    /** The last content version sent for each resource name, or null if no response has been sent yet. */
    private @Nullable Map<String, String> sent;

    private int outstandingResponses;

    ResourceSubscription(ResourceType type) {
        this.type = type;
    }

    /**
     * Replaces the subscribed resource names. An empty list normally subscribes to nothing. The exception is the
     * client's first request for clusters, where an empty list subscribes to all clusters (see "How the client
     * specifies what resources to return" in the xDS protocol documentation).
     *
     * @return whether the names changed
     */
    boolean subscribe(Collection<String> requested) {
        Set<String> newNames = Set.copyOf(requested);
        boolean isImplicitWildcard = newNames.isEmpty() && (isNew || (isWildcard && names.isEmpty()));
        boolean changed = isNew || !newNames.equals(names);
        isWildcard = type == ResourceType.CLUSTERS && (isImplicitWildcard || newNames.contains(WILDCARD));
        names = newNames;
        isNew = false;
        if (sent != null && !isWildcard) {
            sent.keySet().retainAll(newNames);
        }
        return changed;
    }

    /** Records an ACK or NACK. Returns false if no response was outstanding. */
    boolean acknowledge() {
        if (outstandingResponses == 0) {
            return false;
        }
        outstandingResponses--;
        return true;
    }

    /**
     * Returns the resources for the next response, or empty if the client is up to date.
     *
     * @param clientHash a hash of the client's identity. If a service is very large, each client receives only a subset
     *     of the service's endpoints, and this hash selects the subset; see {@link EncodedEndpoints#shardFor}.
     * @throws io.rollcall.server.base.error.RefusedException if a wildcard subscription matches too many clusters
     */
    Optional<List<EncodedResource>> next(Resources resources, int clientHash) {
        Map<String, String> wanted = new TreeMap<>();
        for (String name : isWildcard ? wildcardNames(resources) : names) {
            wanted.put(name, resources.contentVersion(type, name, clientHash));
        }
        Map<String, String> lastSent = sent;
        if (wanted.equals(lastSent)) {
            return Optional.empty();
        }
        outstandingResponses++;
        List<EncodedResource> response = new ArrayList<>();
        if (type.requiresFullState()) {
            wanted.forEach((name, content) -> {
                if (!content.equals(Resources.ABSENT)) {
                    response.add(resources.get(type, name, clientHash));
                }
            });
            sent = wanted;
        } else {
            sent = lastSent == null ? new TreeMap<>() : lastSent;
            addChanged(response, wanted, sent, resources, clientHash);
        }
        return Optional.of(response);
    }

    private static List<String> wildcardNames(Resources resources) {
        List<String> services = resources.services();
        if (services.size() > AdsRequest.MAX_NAMES) {
            throw Refusal.BAD_FIELD.because("resource_names: the wildcard matches " + services.size()
                    + " clusters (expected: at most " + AdsRequest.MAX_NAMES + "); request clusters by name");
        }
        return services;
    }

    /** Adds the resources that have changed since they were last sent, up to the size limit of a response. */
    private void addChanged(
            List<EncodedResource> response,
            Map<String, String> wanted,
            Map<String, String> lastSent,
            Resources resources,
            int clientHash) {
        long bytes = 0;
        for (Map.Entry<String, String> entry : wanted.entrySet()) {
            if (!entry.getValue().equals(lastSent.get(entry.getKey()))) {
                EncodedResource resource = resources.get(type, entry.getKey(), clientHash);
                bytes += resource.size();
                if (bytes > MAX_RESPONSE_BYTES && !response.isEmpty()) {
                    return;
                }
                response.add(resource);
                lastSent.put(entry.getKey(), entry.getValue());
            }
        }
    }

    /**
     * Returns the number of resource names held in memory. Once a resource has been sent, its name counts twice,
     * because the name is then also stored with the version that was sent.
     */
    int retainedNames() {
        return names.size() + (sent == null ? 0 : sent.size());
    }
}
