package io.rollcall.adminui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.adminui.ConsoleStore.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests two {@link StoredRecords} instances that share one store, as the gateways of a gateway cluster do. */
class StoredRecordsTest {
    private final FakeConsoleStore store = new FakeConsoleStore();
    private final List<String> notifications = new ArrayList<>();
    private StoredRecords<Word> local;
    private StoredRecords<Word> remote;

    record Word(String text) {}

    @BeforeEach
    void open() throws IOException {
        local = new StoredRecords<>(store, Kind.ACCOUNT, Word.class);
        remote = new StoredRecords<>(store, Kind.ACCOUNT, Word.class, word -> notifications.add(word.text()));
    }

    @Test
    void changeAtOneGateway_becomesVisibleAtTheOther() throws Exception {
        local.put("a", new Word("first"));
        assertThat(remote.get("a")).isEmpty();
        store.notifyListeners();
        assertThat(remote.get("a")).hasValue(new Word("first"));

        local.remove("a");
        store.notifyListeners();
        assertThat(remote.get("a")).isEmpty();
        assertThat(notifications).containsExactly("first", "first");
    }

    /** Verifies that a change notification from the store overwrites a record that a gateway already has in memory. */
    @Test
    void lastWrite_winsAtBothGateways() throws Exception {
        remote.put("a", new Word("theirs"));
        local.put("a", new Word("ours"));
        store.notifyListeners();
        assertThat(local.get("a")).hasValue(new Word("ours"));
        assertThat(remote.get("a")).hasValue(new Word("ours"));
    }

    @Test
    void unreadableChange_leavesTheRecordUnchanged() throws Exception {
        local.put("a", new Word("good"));
        store.put(Kind.ACCOUNT, "a", "{\"text\": ");
        store.notifyListeners();
        assertThat(local.get("a")).hasValue(new Word("good"));
        assertThatThrownBy(() -> new StoredRecords<>(store, Kind.ACCOUNT, Word.class))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("ACCOUNT record 'a' is damaged");
    }

    @Test
    void failedWrite_isNotVisible_andNotifiesNoListener() {
        store.setFailing(true);
        assertThatThrownBy(() -> remote.put("a", new Word("lost"))).isInstanceOf(IOException.class);
        assertThat(remote.get("a")).isEmpty();
        assertThat(notifications).isEmpty();
    }
}
