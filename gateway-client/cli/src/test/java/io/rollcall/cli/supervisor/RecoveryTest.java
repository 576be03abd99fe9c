package io.rollcall.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.protocol.SupervisorStatus;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveryTest {
    private static final MemberList MEMBERS = new MemberList(List.of(2, 1));

    private final SplittableRandom random = new SplittableRandom(1);

    /** This node has the ticket 1 and the other node the ticket 2, so their round is 3. A fresh ticket is 7. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # situation          | this node          | other  | afterward     | waits for
            all have confirmed   | 1 |  5 | 3 | false |  4 | 3 | 1 | 3 | false | ''
            it confirms first    | 1 |  5 | 0 | false |  4 | 3 | 1 | 3 | false | the other members to confirm
            an outdated round    | 1 |  5 | 3 | false |  4 | 9 | 1 | 3 | false | the other members to confirm
            it is behind         | 1 |  5 | 0 | false |  6 | 0 | 1 | 3 | true  | node 2 to recover from position 6
            it stays behind      | 1 |  5 | 3 | true  |  6 | 3 | 1 | 3 | true  | node 2 to recover from position 6
            it had conceded      | 1 |  5 | 3 | true  |  4 | 3 | 7 | 3 | false | the other members to confirm
            a tie, the lower ID  | 1 |  5 | 3 | false |  5 | 3 | 1 | 3 | false | ''
            a tie, the higher ID | 2 |  5 | 3 | false |  5 | 3 | 1 | 3 | true  | node 1 to recover from position 5
            only it has data     | 2 |  0 | 3 | false | -1 | 3 | 1 | 3 | false | ''
            neither has data     | 1 | -1 | 0 | true  | -1 | 3 | 1 | 0 | true  | a member that has complete data
            """)
    void s2_theHighestPositionRecovers_onceAllHaveConfirmedItsRound(
            String situation,
            int id,
            long position,
            long round,
            boolean hasConceded,
            long otherPosition,
            long otherRound,
            long nextTicket,
            long nextRound,
            boolean concedes,
            String missing) {
        var before = new Recovery(new Recovery.Offer(id, position, 1, round), hasConceded, "");
        String otherOffer = "position " + otherPosition + ", ticket 2, round " + otherRound;

        Recovery after = before.advance(MEMBERS, Map.of(id == 1 ? 2 : 1, offering("1,2", otherOffer)), 7);

        assertThat(after.own()).isEqualTo(new Recovery.Offer(id, position, nextTicket, nextRound));
        assertThat(after.hasConceded()).isEqualTo(concedes);
        assertThat(after.missing()).startsWith(missing);
        assertThat(after.missing().isEmpty()).isEqualTo(missing.isEmpty());
    }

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
