package io.rollcall.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.ClusterView;
import io.rollcall.client.Node;
import io.rollcall.client.Revision;
import io.rollcall.client.internal.connection.Replies;
import io.rollcall.v1.NodeInfo;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ViewFileScheduleTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "no change,        1, 1, 1, 900, false, false",
        "during the pause, 2, 1, 1, 499, false, false",
        "after the pause,  2, 1, 1, 500, false, true",
        "a new leader,     2, 2, 1,   0, false, true",
        "a new epoch,      2, 1, 2,   0, false, true",
        "a server's start, 2, 1, 1,   0, true,  true"
    })
    void aHundredNodes_areWrittenTwicePerSecond_unlessTheChangeIsUrgent(
            String situation, long revision, int leader, long epoch, long millis, boolean isStarting, boolean isDue) {
        ViewFileSchedule schedule = new ViewFileSchedule();
        assertThat(schedule.isDue(view(1, 1, 1), Duration.ZERO, false)).isTrue();
        schedule.recordWrite(view(1, 1, 1), Duration.ZERO);

        assertThat(schedule.isDue(view(revision, leader, epoch), Duration.ofMillis(millis), isStarting))
                .as(situation)
                .isEqualTo(isDue);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"a join, 0, 101, false", "a removal, 1, 100, true", "a removal and a join, 1, 101, true"})
    void w3_aNodeThatMayHaveBeenRevoked_leavesTheFileAtOnce(String situation, int fromId, int toId, boolean isDue) {
        ViewFileSchedule schedule = new ViewFileSchedule();
        schedule.recordWrite(view(1, 1, 1), Duration.ZERO);

        assertThat(schedule.isDue(view(2, 1, 1, fromId, toId), Duration.ZERO, false))
                .as(situation)
                .isEqualTo(isDue);
    }

    private static ClusterView view(long revision, int leader, long epoch) {
        return view(revision, leader, epoch, 0, 100);
    }

    private static ClusterView view(long revision, int leader, long epoch, int fromId, int toId) {
        SortedMap<Integer, Node> nodes = new TreeMap<>();
        for (int id = fromId; id < toId; id++) {
            nodes.put(id, Replies.node(NodeInfo.newBuilder().setNodeId(id).build()));
        }
        return new ClusterView(
                nodes,
                OptionalInt.of(leader),
                0,
                Optional.empty(),
                epoch,
                OptionalInt.empty(),
                true,
                new Revision("registry", epoch, revision, 1),
                Optional.empty());
    }
}
