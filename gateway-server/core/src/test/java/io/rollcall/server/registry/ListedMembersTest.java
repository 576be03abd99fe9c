package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListedMembersTest extends HealthHistory {
    /** After the step "list 12", nodes register with {@code --members 1,2}. After "list 0", they publish no list. */
    @ParameterizedTest(name = "node {1} after {0}")
    @CsvSource(delimiter = '|', textBlock = """
            list 12, join 1 2, ready 1 2, stop 1 2                                            | 2 | true
            list 12, join 1 2, ready 1 2, stop 1 2, list 129, join 9, ready 9, stop 9         | 9 | false
            list 12, join 1 2, ready 1 2, stop 1 2, list 0, join 9, ready 9, stop 9           | 9 | false
            list 12, join 1 2, ready 1 2, unready 1 2, list 9, join 9, unready 9              | 9 | false
            list 12, join 1 2, ready 1 2, list 129, join 9, ready 9, update 9, suspect 1 2 9  | 9 | false
            list 1, join 1, ready 1, expire 1, forget 1, list 19, join 9, ready 9, stop 9     | 9 | false
            list 1, join 1, list 19, join 9, ready 1 9, stop 1 9                              | 9 | false
            list 1, join 1, ready 1, list 89, join 8 9, ready 8 9, stop 1 8 9                 | 9 | false
            list 12, join 1 2, ready 1 2, list 9, join 9, ready 9, stop 1 2 9                 | 2 | true
            list 12, join 1, ready 1, stop 1                                                  | 2 | false
            list 12, join 1 2, ready 1 2, list 123, join 2 3, ready 2 3, stop 1 2 3           | 3 | true
            list 12, join 1 2, ready 1 2, list 123, update 2, join 3, ready 3, stop 1 2 3     | 3 | true
            list 1, join 1, ready 1, list 12, join 1 2, ready 2, list 1, join 1, stop 1 2     | 2 | true
            list 0, join 1 9, ready 1 9, stop 1 9                                             | 9 | true
            list 0, join 1 2, ready 1 2, list 9, join 9, ready 9, stop 1 2 9                  | 2 | true
            list 0, join 1, ready 1, list 1, join 1 9, ready 9, stop 1 9                      | 9 | false
            list 12, return 2, list 129, return 9, ready 9, stop 9                            | 9 | false
            list 12, return 2 1, ready 1, stop 1                                              | 1 | true
            list 0, return 1, list 9, return 9, ready 1 9, stop 1 9                           | 1 | true
            list 12, join 1 2, ready 1 2, stop 1 2, force 1, list 9, join 9, ready 9, stop 9  | 9 | false
            list 12, join 1 2, ready 1 2, stop 1 2, force 1                                   | 2 | true
            list 12, force 2, join 2, list 9, join 9, ready 9, stop 9                         | 9 | false
            list 1, join 1, ready 1, stop 1, reset 1                                          | 9 | true
            list 9, join 9, ready 9, stop 9, reset 1, list 1, join 1, ready 1, stop 1         | 9 | false
            list 9, join 9, force 1, list 1, join 1, list 9, join 9, ready 9, stop 9          | 9 | false
            list 12, join 1 2, ready 1 2, stop 1 2, reset 1, join 1, ready 1, stop 1          | 2 | true
            """)
    void s4_onlyAnIdThatAMemberHasListed_mayRecover(String history, int node, boolean isAccepted) {
        long epoch = play(history).state().bootstrap().epoch();

        if (isAccepted) {
            assertThat(play("force " + node).state().bootstrap().epoch()).isEqualTo(epoch + 1);
        } else {
            assertThatThrownBy(() -> play("force " + node))
                    .isInstanceOfSatisfying(
                            RefusedException.class, e -> assertThat(e.refusal()).isEqualTo(Refusal.NEVER_A_MEMBER));
        }
    }

    @Test
    void aMember_cannotStoreArbitraryText_orAnUnlimitedNumberOfIds() {
        metadata = Map.of("rollcall.members", "2,,x,99999999999,1");
        assertThat(play("join 1").state().bootstrap().listedMembers()).isEqualTo("1,2");

        for (int first : new int[] {1000, 2000}) {
            String ids = IntStream.range(first, first + 200)
                    .mapToObj(Integer::toString)
                    .collect(Collectors.joining(","));
            metadata = Map.of("rollcall.members", ids);
            assertThat(play("update 1").state().bootstrap().listedMembers())
                    .endsWith(ids)
                    .hasSizeLessThanOrEqualTo(1024);
        }
    }
}
