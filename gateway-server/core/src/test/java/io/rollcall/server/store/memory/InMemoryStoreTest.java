package io.rollcall.server.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import org.junit.jupiter.api.Test;

class InMemoryStoreTest {
    @Test
    void eachStart_createsAnEmptyRegistry_withANewIdAndBranch() {
        InMemoryStore first = new InMemoryStore(new SecureRandom());
        InMemoryStore second = new InMemoryStore(new SecureRandom());

        assertThat(second.load()).isEmpty();
        assertThat(second.registryId()).matches("[0-9a-f]{16}").isNotEqualTo(first.registryId());
        assertThat(second.branch(0)).isNotZero().isNotEqualTo(first.branch(0));
    }
}
