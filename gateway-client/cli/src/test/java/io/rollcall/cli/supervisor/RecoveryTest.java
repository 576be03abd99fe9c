package io.rollcall.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.process.SupervisorStatus;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RecoveryTest {
    private static final MemberList MEMBERS = new MemberList(List.of(2, 1));

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void s2_aReplayedRound_doesNotStartANodeThatHasConceded() {
        Recovery one = begin(1, 5);
        Recovery twoWithoutItsDisk = after(begin(2, Recovery.NO_DATA), one);
        Recovery two = after(begin(2, 9), one);
        one = after(one, two);
        assertThat(after(two, one).missing()).isEmpty();

        for (int replay = 0; replay < 3; replay++) {
            one = after(one, twoWithoutItsDisk);
            assertThat(one.missing()).isNotEmpty();
        }
    }

    @Test
    void s2_otherMemberListsAndMalformedOffers_blockTheRecovery() {
        Recovery first = begin(1, 5);
        Recovery two = after(begin(2, 4), first);
        Recovery one = after(first, two);

        assertThat(one.missing()).isEqualTo("the other members to confirm that position 5 is the highest");
        assertThat(one.advance(MEMBERS, Map.of(2, offering("1,2", two.offer()), 3, offering("1,2,3", "")), 0)
                        .missing())
                .isEqualTo("nodes 1 and 3 to use the same --members");
        assertThat(one.advance(MEMBERS, Map.of(2, offering("1,2", two.offer().replace("position 4", "position x"))), 0)
                        .missing())
                .isEqualTo(
                        "node 2 to become ready or to report its position; if its server hangs, restart its service");
        assertThat(after(one, two).missing()).isEmpty();
    }

    @Test
    void s2_aMissingMember_blocksTheRecovery_andTheAdviceWarnsOfDataLoss() {
        assertThat(begin(1, 5).advance(MEMBERS, Map.of(), 0).missing())
                .contains("node 2 to return", "loses the writes");
    }

    private Recovery begin(int id, long position) {
        return Recovery.begin(id, position, random.nextLong());
    }

    private Recovery after(Recovery self, Recovery other) {
        return self.advance(MEMBERS, Map.of(other.own().node(), offering("1,2", other.offer())), random.nextLong());
    }

    private static SupervisorStatus offering(String members, String offer) {
        return new SupervisorStatus("", "", "", members, "", offer, "", "");
    }
}
