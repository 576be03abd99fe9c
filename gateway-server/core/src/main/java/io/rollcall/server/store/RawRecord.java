package io.rollcall.server.store;

import io.rollcall.server.store.records.RecordStore;

/**
 * A record of the {@link RecordStore}. The kind is a string, so that a backup also preserves the kinds that this
 * version does not use.
 */
public record RawRecord(String kind, String key, String json) {
    public boolean hasKind(RecordStore.Kind expected) {
        return kind.equals(expected.name());
    }

    /**
     * Returns whether this is the record of a managed namespace. The JSON is searched instead of parsed, so that a
     * damaged record cannot make a backup fail. The pattern cannot match inside a JSON string, where quotes are
     * escaped.
     */
    public boolean isManagedNamespace() {
        return hasKind(RecordStore.Kind.NAMESPACE) && json.contains("\"issued\":{");
    }

    /**
     * Returns whether this record is a join token that was revoked automatically by a restore: either of a backup, or
     * of an etcd snapshot that an operator has confirmed with {@code adopt-restore}.
     */
    public boolean isRevokedByRestore() {
        return hasKind(RecordStore.Kind.JOIN_TOKEN)
                && json.contains("\"reason\":\"" + RestoreRecord.REVOCATION_REASON + "\"");
    }

    /**
     * Returns this record in the form in which a gateway cluster stores it. A gateway cluster has no namespaces in its
     * configuration files, so a namespace that was imported from a file is marked as created through the API.
     */
    public RawRecord forGatewayCluster() {
        return hasKind(RecordStore.Kind.NAMESPACE)
                ? new RawRecord(kind, key, json.replace("\"source\":\"FILE\"", "\"source\":\"API\""))
                : this;
    }

    /** Omits the value, which may contain a password hash. */
    @Override
    public String toString() {
        return "RawRecord[" + kind + ", " + key + "]";
    }
}
