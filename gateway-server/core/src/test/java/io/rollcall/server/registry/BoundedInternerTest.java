package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that equal values are deduplicated, and that a colliding value evicts the cached one. */
class BoundedInternerTest {
    private final BoundedInterner<List<String>> values = new BoundedInterner<>(1);

    @Test
    void equalValues_shareOneInstance() {
        List<String> first = List.of("a");
        assertThat(values.find(first)).isEmpty();
        assertThat(values.intern(first)).isSameAs(first);
        assertThat(values.intern(List.of(new String("a")))).isSameAs(first);
        assertThat(values.find(List.of(new String("a")))).containsSame(first);
    }

    @Test
    void aCollidingValue_evictsTheCachedValue() {
        values.intern(List.of("a"));
        List<String> other = List.of("b");
        assertThat(values.intern(other)).isSameAs(other);
        List<String> again = List.of("a");
        assertThat(values.find(again)).isEmpty();
        assertThat(values.intern(again)).isSameAs(again);
    }
}
