package io.rollcall.server.access.trust;

import io.rollcall.server.base.identity.NamespaceName;
import java.util.List;

/** Receives events about the signing keys of namespaces. Methods must not block or throw. */
public interface KeySetListener {
    /** Called when a JWKS fetch shows that a namespace's signing keys have changed. The new keys are already active. */
    void keysFetched(NamespaceName namespace);

    /**
     * Called when a newly activated JWKS contains keys that the gateway ignores. This method is not called again for
     * the namespace until the set of ignored keys changes.
     *
     * @param used the number of keys in use
     * @param ignored the number of ignored keys
     * @param reasons why each key is ignored, without any key material. The list is truncated if there are many ignored
     *     keys.
     */
    void keysIgnored(NamespaceName namespace, int used, int ignored, List<String> reasons);
}
