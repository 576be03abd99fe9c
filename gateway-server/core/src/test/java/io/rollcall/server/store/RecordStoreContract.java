package io.rollcall.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Checks the conditional writes that every {@link RecordStore} must provide. */
public final class RecordStoreContract {
    private static final int INCREMENTS = 10;

    private RecordStoreContract() {}

    /** The arguments are two gateways' connections to one store, or the same object if the store is not shared. */
    public static void verify(RecordStore first, RecordStore second) throws Exception {
        verifyOneRecord(first, second);
        verifySeveralRecords(first, second);
        verifyConcurrentWrites(first, second);
    }

    /** Writes a record whatever its current value, or removes the record if {@code json} is null. */
    public static void overwrite(RecordStore store, Kind kind, String key, @Nullable String json) throws IOException {
        assertThat(store.commit(List.of(new Change(kind, key, store.get(kind, key), json))))
                .isTrue();
    }

    private static void verifyOneRecord(RecordStore first, RecordStore second) throws IOException {
        assertThat(swap(first, "a", null, "1")).isTrue();
        assertThat(swap(second, "a", null, "2"))
                .as("creating an existing record")
                .isFalse();
        assertThat(swap(second, "a", "1", "2")).isTrue();
        assertThat(swap(first, "a", "1", "3")).as("replacing a changed record").isFalse();
        assertThat(swap(first, "a", "1", null)).as("removing a changed record").isFalse();
        assertThat(first.get(Kind.SESSION, "a")).isEqualTo("2");
        assertThat(swap(first, "a", "2", null)).isTrue();
        assertThat(swap(second, "a", "2", "4")).as("reviving a removed record").isFalse();
        assertThat(second.get(Kind.SESSION, "a")).isNull();
    }

    private static void verifySeveralRecords(RecordStore first, RecordStore second) throws IOException {
        List<Change> changes = List.of(
                new Change(Kind.SESSION, "b", null, "1"),
                new Change(Kind.API_TOKEN_NAME, "b", null, "2"),
                Change.check(Kind.SESSION, "c", "3"));
        assertThat(first.commit(changes)).isFalse();
        assertThat(second.get(Kind.SESSION, "b")).isNull();

        assertThat(swap(second, "c", null, "3")).isTrue();
        assertThat(first.commit(changes)).isTrue();
        assertThat(second.get(Kind.SESSION, "b")).isEqualTo("1");
        assertThat(second.get(Kind.API_TOKEN_NAME, "b")).isEqualTo("2");
        assertThat(second.get(Kind.SESSION, "c")).isEqualTo("3");
    }

    private static void verifyConcurrentWrites(RecordStore first, RecordStore second) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            for (Future<Integer> done : threads.invokeAll(List.of(increments(first), increments(second)))) {
                assertThat(done.get()).isEqualTo(INCREMENTS);
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(first.get(Kind.SESSION, "counter")).isEqualTo(Integer.toString(2 * INCREMENTS));
    }

    private static Callable<Integer> increments(RecordStore store) {
        return () -> {
            int applied = 0;
            // Each failure is caused by one of the other thread's increments, which bounds the number of attempts.
            for (int attempt = 0; attempt < 2 * INCREMENTS && applied < INCREMENTS; attempt++) {
                String old = store.get(Kind.SESSION, "counter");
                int next = Integer.parseInt(Objects.requireNonNullElse(old, "0")) + 1;
                applied += swap(store, "counter", old, Integer.toString(next)) ? 1 : 0;
            }
            return applied;
        };
    }

    private static boolean swap(RecordStore store, String key, @Nullable String expected, @Nullable String json)
            throws IOException {
        return store.commit(List.of(new Change(Kind.SESSION, key, expected, json)));
    }
}
