package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.registry.Branches.Branch;
import java.util.List;
import org.junit.jupiter.api.Test;

class BranchesTest {
    private static final Branches THREE_BRANCHES =
            Branches.of(List.of(new Branch(0x7a, 1), new Branch(0x1c, 58), new Branch(0xe0, 91)));

    @Test
    void aRestart_createsABranch_onlyWithItsFirstChange() {
        Branches started = Branches.none().startedAs(7);
        assertThat(started.oldestFirst()).isEmpty();
        assertThat(started.of(0))
                .as("an empty namespace reports the current branch")
                .isEqualTo(7);
        Branches changed = started.with(1).with(2).startedAs(8);
        assertThat(changed.of(2))
                .as("an existing revision keeps its branch after a restart")
                .isEqualTo(7);
        assertThat(changed.with(3).with(4).oldestFirst()).containsExactly(new Branch(7, 1), new Branch(8, 3));
    }

    @Test
    void aRevision_isOnEveryBranchThatExtendsToIt() {
        assertThat(List.of(
                        THREE_BRANCHES.of(1),
                        THREE_BRANCHES.of(57),
                        THREE_BRANCHES.of(58),
                        THREE_BRANCHES.of(90),
                        THREE_BRANCHES.of(99)))
                .containsExactly(0x7aL, 0x7aL, 0x1cL, 0x1cL, 0xe0L);
        assertThat(THREE_BRANCHES.has(0x7a, 57)).isTrue();
        assertThat(THREE_BRANCHES.has(0x7a, 58))
                .as("revision 58 belongs to the next branch")
                .isFalse();
        assertThat(THREE_BRANCHES.has(0x1c, 57))
                .as("a branch includes the revisions before its start")
                .isTrue();
        assertThat(THREE_BRANCHES.has(0xe0, 1_000)).isTrue();
        assertThat(THREE_BRANCHES.has(0x44, 1)).as("unknown branch").isFalse();
        assertThat(THREE_BRANCHES.has(0x44, 0))
                .as("revision 0 is on every branch")
                .isTrue();
    }

    @Test
    void branchesWithoutRetainedRevisions_areDropped() {
        long retained = RegistryStore.RETAINED_ENTRIES;
        assertThat(THREE_BRANCHES.startedAs(1).with(57 + retained).oldestFirst())
                .hasSize(4);
        assertThat(THREE_BRANCHES.startedAs(1).with(58 + retained).oldestFirst())
                .as("the first branch is dropped once revision 57 is no longer retained")
                .extracting(Branch::number)
                .containsExactly(0x1cL, 0xe0L, 1L);
        assertThat(THREE_BRANCHES.startedAs(1).with(1_000_000).oldestFirst())
                .as("the previous branch is kept, because it extends to the new revision")
                .containsExactly(new Branch(0xe0, 91), new Branch(1, 1_000_000));
    }
}
