package io.rollcall.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CaHandoverTest {
    @TempDir
    private Path dir;

    private final List<String> log = new ArrayList<>();
    private ClusterCa original;
    private ClusterCa copy;
    private CaHandover member;
    private CaHandover joiner;

    private ClusterCa newVolume() throws IOException {
        return new ClusterCa(Files.createTempDirectory(dir, "volume"));
    }

    @BeforeEach
    void create() throws IOException {
        original = newVolume();
        original.create("test");
        copy = newVolume();
        member = new CaHandover(original, log::add);
        joiner = new CaHandover(copy, log::add);
    }

    private Map<String, String> request(Map<String, String> reply) throws IOException {
        return joiner.request(original.fingerprint(), Map.of(1, reply));
    }

    @Test
    void s5_onlyTheRequester_canReadTheCa_andTheReplyEndsWithTheRequest() throws IOException {
        Map<String, String> request = request(Map.of());
        Map<String, String> reply = member.answer(Map.of(2, request), Duration.ZERO);
        assertThat(request.get(CaHandover.REQUEST)).doesNotContain("\"d\"");

        new CaHandover(copy, log::add).request(original.fingerprint(), Map.of(1, reply));
        assertThat(copy.content()).isEmpty();

        assertThat(request(reply)).isEmpty();
        assertThat(copy.content()).isEqualTo(original.content());
        assertThat(member.answer(Map.of(2, Map.of()), Duration.ZERO)).isEmpty();
    }

    @Test
    void s5_anotherCa_isNotAccepted() throws IOException {
        ClusterCa other = newVolume();
        other.create("test");

        request(new CaHandover(other, log::add).answer(Map.of(2, request(Map.of())), Duration.ZERO));

        assertThat(copy.content()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"text", "{}", "a.b.c.d.e"})
    void invalidMessages_blockNoOtherNode(String text) throws IOException {
        var nodes = Map.of(2, Map.of(CaHandover.REQUEST, text), 3, request(Map.of(CaHandover.REPLY + 0, text)));

        assertThat(member.answer(nodes, Duration.ZERO)).isEmpty();
        assertThat(member.answer(nodes, CaHandover.TURN.minusMillis(1))).isEmpty();
        request(member.answer(nodes, CaHandover.TURN));

        assertThat(copy.content()).isEqualTo(original.content());
        assertThat(log)
                .filteredOn(line -> line.startsWith("ignoring an invalid"))
                .hasSize(2);
    }
}
