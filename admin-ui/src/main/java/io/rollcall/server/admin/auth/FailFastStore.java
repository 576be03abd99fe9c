package io.rollcall.server.admin.auth;

import io.rollcall.server.registry.Freshness;
import io.rollcall.server.store.records.RecordStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A store whose writes fail immediately while the gateway has lost contact with etcd. Signing in and viewing pages
 * write to the user's session, and would otherwise wait for etcd to time out (R2).
 */
public record FailFastStore(RecordStore store, Freshness freshness) implements RecordStore {
    @Override
    public Map<String, String> all(Kind kind, Listener listener) throws IOException {
        return store.all(kind, listener);
    }

    @Override
    public @Nullable String get(Kind kind, String key) throws IOException {
        return store.get(kind, key);
    }

    @Override
    public boolean commit(List<Change> changes) throws IOException {
        if (!freshness.age().isZero()) {
            throw new IOException("the gateway has lost contact with etcd");
        }
        return store.commit(changes);
    }
}
