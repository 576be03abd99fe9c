package io.rollcall.server.store.backup;

import com.google.common.collect.Maps;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.sqlite.StoreCopy;
import io.rollcall.server.store.testing.ScriptedNamespace;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Two states of a gateway that differ in every part: each is the content of a backup. */
final class SampleData {
    static final Instant TIME = Instant.parse("2030-01-02T03:04:05Z");
    static final Clock CLOCK = Clock.fixed(TIME, ZoneOffset.UTC);
    static final RawRecord SESSION = record(Kind.SESSION, "hash", "{}");

    /** Has enough nodes for two batches in etcd, and a kind of record that this version does not use. */
    static final BackupContent NEW = content(
            "alpha",
            120,
            record(Kind.ACCOUNT, "ana", "{\"password\":\"first\"}"),
            record(Kind.ACCOUNT, "bob", "{}"),
            record(Kind.API_TOKEN, "hash", "{\"name\":\"job\"}"),
            new RawRecord("FUTURE_KIND", "alpha/7", "{}"));

    static final BackupContent OLD = content(
            "beta",
            2,
            record(Kind.ACCOUNT, "ana", "{\"password\":\"second\"}"),
            record(Kind.CERTIFICATE_BLOCK, "beta/node/1/1f", "{}"),
            SESSION);

    private SampleData() {}

    /** The parts of a gateway's state that must change together. */
    record State(Map<NamespaceName, NamespaceState> namespaces, Set<RawRecord> records) {
        static State of(BackupContent content) {
            return of(content.store());
        }

        static State of(StoreContent store) {
            return new State(
                    Map.copyOf(Maps.transformValues(store.namespaces(), StoredNamespace::state)),
                    store.records().stream()
                            .filter(record -> !record.hasKind(Kind.RESTORE))
                            .collect(Collectors.toSet()));
        }
    }

    private static RawRecord record(Kind kind, String key, String json) {
        return new RawRecord(kind.name(), key, json);
    }

    private static BackupContent content(String name, int nodes, RawRecord... records) {
        ScriptedNamespace namespace = new ScriptedNamespace(name);
        for (int id = 1; id <= nodes; id++) {
            namespace.register(id, id);
        }
        namespace.lead(1, 7).remove(2);
        StoreContent store = new StoreContent(
                Map.of(namespace.name(), new StoredNamespace(namespace.state(), List.of())), List.of(records));
        return new BackupContent(TIME, store);
    }

    static byte[] archive(BackupContent content) throws IOException {
        return BackupArchive.write(content, new SecureRandom());
    }

    /** Writes the database that a backup of {@link #NEW} contains. */
    static Path registryCopy(Path file) throws IOException {
        StoreCopy.write(NEW.store(), file, new SecureRandom());
        return file;
    }
}
