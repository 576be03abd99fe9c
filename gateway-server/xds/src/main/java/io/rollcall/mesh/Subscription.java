package io.rollcall.mesh;

import io.rollcall.server.failure.Refusal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A client's subscription to the resources of one type, and what it was sent of them. A content is sent once, whether
 * the client accepts it or not, and again when it has changed or the client has asked for it anew.
 *
 * <p>Not thread-safe.
 */
final class Subscription {
    /** What Envoy calls all clusters, where it does not simply name none. */
    private static final String WILDCARD = "*";

    private static final int MOST_BYTES = EncodedEndpoints.MOST_BYTES;

    private final ResourceType type;
    private boolean isNew = true;
    private Set<String> names = Set.of();
    private boolean isWildcard;
    /** The content that was sent last, by name; null: nothing was sent yet. */
    private @Nullable Map<String, String> sent;

    private int unanswered;

    Subscription(ResourceType type) {
        this.type = type;
    }

    /**
     * Takes the names that a request has: all that the client wants from now on. No name means none. Only clusters can
     * be asked for without a name, in the first request (xDS transport protocol, "How the client specifies what
     * resources to return").
     *
     * @return whether they are others than before
     */
    boolean subscribe(Collection<String> requested) {
        Set<String> now = Set.copyOf(requested);
        boolean isUnnamed = now.isEmpty() && (isNew || (isWildcard && names.isEmpty()));
        boolean isChange = isNew || !now.equals(names);
        isWildcard = type == ResourceType.CLUSTERS && (isUnnamed || now.contains(WILDCARD));
        names = now;
        isNew = false;
        if (sent != null && !isWildcard) {
            sent.keySet().retainAll(now);
        }
        return isChange;
    }

    /** Notes that a request answers a response, by ACK or NACK. Returns false if all have been answered. */
    boolean takeAnswer() {
        if (unanswered == 0) {
            return false;
        }
        unanswered--;
        return true;
    }

    /**
     * Returns the resources of the next response; empty: the client has everything.
     *
     * @param client as for {@link EncodedEndpoints#partOf}
     * @throws io.rollcall.server.failure.RefusedException if the client named none, and there are too many
     */
    Optional<List<EncodedResource>> next(Resources resources, int client) {
        Map<String, String> wanted = new TreeMap<>();
        for (String name : isWildcard ? all(resources) : names) {
            wanted.put(name, resources.content(type, name, client));
        }
        Map<String, String> known = sent;
        if (wanted.equals(known)) {
            return Optional.empty();
        }
        unanswered++;
        List<EncodedResource> response = new ArrayList<>();
        if (type.isWhole()) {
            wanted.forEach((name, content) -> {
                if (!content.equals(Resources.ABSENT)) {
                    response.add(resources.get(type, name, client));
                }
            });
            sent = wanted;
        } else {
            sent = known == null ? new TreeMap<>() : known;
            addChanged(response, wanted, sent, resources, client);
        }
        return Optional.of(response);
    }

    private static List<String> all(Resources resources) {
        List<String> services = resources.services();
        if (services.size() > AdsRequest.MOST_NAMES) {
            throw Refusal.BAD_FIELD.because("resource_names: none, which asks for all " + services.size()
                    + " clusters (expected: names, where there are more than " + AdsRequest.MOST_NAMES + ")");
        }
        return services;
    }

    /** Adds those that differ from what was sent, as many as fit into one response. */
    private void addChanged(
            List<EncodedResource> response,
            Map<String, String> wanted,
            Map<String, String> known,
            Resources resources,
            int client) {
        long bytes = 0;
        for (Map.Entry<String, String> one : wanted.entrySet()) {
            if (!one.getValue().equals(known.get(one.getKey()))) {
                EncodedResource resource = resources.get(type, one.getKey(), client);
                bytes += resource.size();
                if (bytes > MOST_BYTES && !response.isEmpty()) {
                    return;
                }
                response.add(resource);
                known.put(one.getKey(), one.getValue());
            }
        }
    }

    /** Returns how many names it holds, of subscribed and of sent resources. */
    int heldNames() {
        return names.size() + (sent == null ? 0 : sent.size());
    }
}
