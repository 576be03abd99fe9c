package io.rollcall.server.store;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import java.util.List;
import java.util.Map;

/**
 * Everything that is in a store, in a form that does not depend on the storage engine.
 *
 * @param records the content of the {@link io.rollcall.server.store.records.RecordStore}
 */
public record StoreContent(Map<NamespaceName, StoredNamespace> namespaces, List<RawRecord> records) {}
