package io.rollcall.server.store.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.store.records.RecordStore.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests two {@link StoredRecords} instances that share one store, as the gateways of a gateway cluster do. */
class StoredRecordsTest {
    private final SharedStore store = new SharedStore();
    private final List<String> notifications = new ArrayList<>();
    private StoredRecords<Word> local;
    private StoredRecords<Word> remote;

    record Word(String text) {}

    /** A store for one kind of record, which delivers change notifications only on request. */
    private static final class SharedStore implements RecordStore {
        private final Map<String, String> records = new HashMap<>();
        private final List<Listener> listeners = new ArrayList<>();
        private final List<Consumer<Listener>> unreported = new ArrayList<>();
        private boolean isFailing;
        private Runnable duringNextCommit = () -> {};

        @Override
        public Map<String, String> all(Kind kind, Listener listener) {
            listeners.add(listener);
            return Map.copyOf(records);
        }

        @Override
        public @Nullable String get(Kind kind, String key) {
            return records.get(key);
        }

        @Override
        public boolean commit(List<Change> changes) throws IOException {
            Runnable task = duringNextCommit;
            duringNextCommit = () -> {};
            task.run();
            if (isFailing) {
                throw new IOException("disk full");
            }
            if (!changes.stream().allMatch(change -> Objects.equals(change.expected(), records.get(change.key())))) {
                return false;
            }
            changes.forEach(change -> put(change.key(), change.replacement()));
            return true;
        }

        void put(String key, @Nullable String json) {
            records.compute(key, (_, _) -> json);
            unreported.add(listener -> listener.changed(key, json));
        }

        void notifyListeners() {
            unreported.forEach(listeners::forEach);
            unreported.clear();
        }
    }

    @BeforeEach
    void open() throws IOException {
        local = new StoredRecords<>(store, Kind.ACCOUNT, Word.class);
        remote = new StoredRecords<>(store, Kind.ACCOUNT, Word.class, (word, _, _) -> notifications.add(word.text()));
    }

    @Test
    void changeAtOneGateway_becomesVisibleAtTheOther() throws Exception {
        local.replace("a", null, new Word("first"), List.of());
        assertThat(remote.get("a")).isEmpty();
        store.notifyListeners();
        assertThat(remote.get("a")).hasValue(new Word("first"));

        local.replace("a", new Word("first"), null, List.of());
        store.notifyListeners();
        assertThat(remote.get("a")).isEmpty();
        assertThat(notifications).containsExactly("first", "first");
    }

    @Test
    void writeBasedOnAStaleCache_isRefused_andRefreshesTheCache() throws Exception {
        remote.replace("a", null, new Word("theirs"), List.of());
        assertThatThrownBy(() -> local.replace("a", null, new Word("ours"), List.of()))
                .isInstanceOf(WriteConflictException.class);
        assertThat(local.get("a")).hasValue(new Word("theirs"));

        local.replace("a", new Word("theirs"), new Word("ours"), List.of());
        store.notifyListeners();
        assertThat(local.get("a")).hasValue(new Word("ours"));
        assertThat(remote.get("a")).hasValue(new Word("ours"));
    }

    @Test
    void notificationOfAnEarlierWrite_doesNotUndoALaterWrite() throws Exception {
        remote.replace("a", null, new Word("old"), List.of());
        remote.replace("a", new Word("old"), new Word("new"), List.of());
        notifications.clear();
        store.notifyListeners();
        assertThat(notifications).containsOnly("new");
    }

    @Test
    void i2_slowWrite_delaysNeitherWritesNorNotificationsOfOtherRecords() throws Exception {
        store.put("b", "{\"text\": \"notified\"}");
        FutureTask<Boolean> others = new FutureTask<>(() -> {
            store.notifyListeners();
            return local.replaceBestEffort("c", null, new Word("written"), List.of());
        });
        store.duringNextCommit = () -> {
            new Thread(others).start();
            assertThat(others).succeedsWithin(Duration.ofSeconds(30));
        };

        local.replace("a", null, new Word("slow"), List.of());

        assertThat(local.all()).map(Word::text).containsExactlyInAnyOrder("slow", "notified", "written");
    }

    @Test
    void aRecord_canBeReplaced_whateverItsFormatting() throws Exception {
        store.put("a", "{ \"text\": \"old\" }");
        store.notifyListeners();
        local.replace("a", new Word("old"), new Word("new"), List.of());
        assertThat(store.get(Kind.ACCOUNT, "a")).isEqualTo("{\"text\":\"new\"}");
    }

    @Test
    void d3_anUnreadableChange_endsTheUseOfThePreviousVersion() throws Exception {
        local.replace("a", null, new Word("good"), List.of());
        store.put("a", "{\"text\": ");
        store.notifyListeners();
        assertThat(local.get("a")).isEmpty();
        assertThatThrownBy(() -> new StoredRecords<>(store, Kind.ACCOUNT, Word.class))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("ACCOUNT record 'a' is damaged", "new, empty store");
    }

    @Test
    void failedWrite_isNotVisible_andNotifiesNoListener() {
        store.isFailing = true;
        assertThatThrownBy(() -> remote.replace("a", null, new Word("lost"), List.of()))
                .isInstanceOf(IOException.class);
        assertThat(remote.get("a")).isEmpty();
        assertThat(notifications).isEmpty();
    }
}
