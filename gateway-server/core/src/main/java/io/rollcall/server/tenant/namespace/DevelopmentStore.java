package io.rollcall.server.tenant.namespace;

import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RecordSet;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Tells the store of a development gateway from a real one, in which a development token must get no access. */
public final class DevelopmentStore {
    private DevelopmentStore() {}

    /**
     * Returns whether a store is unused, or shows that a development gateway uses it. Only such a gateway serves a
     * namespace with a development CA, and only such a gateway has the development directory's own CA.
     *
     * @param gatewayCa the ID of the CA that issues the development gateway's server certificate
     * @throws IOException if a part of a namespace's trust is missing
     */
    public static boolean accepts(List<RawRecord> stored, String gatewayCa) throws IOException {
        RecordSet records = new RecordSet(stored);
        if (Stream.of(Kind.ACCOUNT, Kind.API_TOKEN, Kind.NAMESPACE)
                        .allMatch(kind -> records.keys(kind).isEmpty())
                || stored.stream()
                        .anyMatch(record ->
                                record.hasKind(Kind.GATEWAY_CA) && record.json().equals(gatewayCa))) {
            return true;
        }
        for (NamespaceRecord namespace :
                records.all(Kind.NAMESPACE, NamespaceRecord.class).values()) {
            if (namespace.isServed()
                    && namespace.external() != null
                    && TrustPolicyLoader.stored(namespace.trustIn(records), true)
                            .bundle()
                            .hasDevelopmentCa()) {
                return true;
            }
        }
        return false;
    }
}
