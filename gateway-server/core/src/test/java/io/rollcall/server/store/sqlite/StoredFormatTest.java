package io.rollcall.server.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.ClusterKind;
import io.rollcall.server.registry.Departure;
import io.rollcall.server.registry.ExpiredMember;
import io.rollcall.server.registry.Lapses;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.registry.NodeProcess;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.registry.Software;
import io.rollcall.server.registry.Succession;
import io.rollcall.server.registry.leader.LeaderConflict;
import io.rollcall.server.registry.leader.LeaderRegister;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.Row.LogEntryBody;
import io.rollcall.server.store.Row.NamespaceBody;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Pins the on-disk format of existing deployments. If a test here fails after a change to a value class, that change
 * altered the stored format. CONTRIBUTING.md explains how to change it.
 */
class StoredFormatTest {
    private static final Instant AT = Instant.parse("2026-11-01T12:00:00.000000001Z");
    private static final Session SESSION = new Session(NodeId.of(7), new Incarnation(-71, false));
    private static final Node NODE = new Node(
            SESSION,
            new NodeDetails(
                    "10.0.0.7", 5000, List.of("raft"), Map.of("zone", "\"ä\u0000"), "0.1.0", null, "192.0.2.7", null),
            NodeStatus.SUSPECTED,
            AT,
            2,
            AT,
            9,
            NodeRole.MEMBER,
            TestSettings.TIMING);
    private static final LeaderRegister LEADER =
            new LeaderRegister(3, NodeId.of(7), SESSION, AT, new LeaderConflict(3, NodeId.of(8), NodeId.of(9), AT));
    private static final SessionEnd ENDING = new SessionEnd(new Incarnation(5, true), SessionEnd.Reason.REPLACED);

    private static final String SESSION_TEXT = "{\"node\":7,\"incarnation\":{\"number\":-71,\"implicit\":false}}";
    private static final String NODE_TEXT = "{\"session\":" + SESSION_TEXT
            + ",\"details\":{\"host\":\"10.0.0.7\",\"port\":5000,\"capabilities\":[\"raft\"],"
            + "\"metadata\":{\"zone\":\"\\\"ä\\u0000\"},\"clientVersion\":\"0.1.0\","
            + "\"sourceAddress\":\"192.0.2.7\"},\"status\":\"SUSPECTED\","
            + "\"statusSince\":\"2026-11-01T12:00:00.000000001Z\",\"epoch\":2,"
            + "\"joinedAt\":\"2026-11-01T12:00:00.000000001Z\",\"revision\":9,\"role\":\"MEMBER\","
            + "\"timing\":{\"intervalMillis\":10000,\"timeoutMillis\":60000}}";
    private static final String LEADER_TEXT = "{\"term\":3,\"elected\":7,\"leader\":" + SESSION_TEXT
            + ",\"since\":\"2026-11-01T12:00:00.000000001Z\",\"conflict\":{\"term\":3,\"claimant\":8,\"reporter\":9,"
            + "\"since\":\"2026-11-01T12:00:00.000000001Z\"}}";
    private static final String ENDING_TEXT =
            "{\"incarnation\":{\"number\":5,\"implicit\":true},\"reason\":\"REPLACED\",\"hasBeenMember\":false}";

    @Test
    void aNode_roundTrips() throws IOException {
        assertRoundTrip(Row.NODE, NODE, NODE_TEXT);
    }

    @Test
    void aProcess_aSuccession_andAnExit_roundTrip() throws IOException {
        NodeProcess process = new NodeProcess(-3, 42, 900);
        String processText = "\"process\":{\"scope\":-3,\"pid\":42,\"startTime\":900}";
        for (String part : List.of("PREDECESSOR", "SUCCESSOR")) {
            Node node = new Node(
                    SESSION,
                    NODE.details().inProcess(process),
                    NODE.status(),
                    AT,
                    2,
                    AT,
                    9,
                    NODE.role(),
                    NODE.timing(),
                    null,
                    Succession.valueOf(part),
                    null);
            assertRoundTrip(
                    Row.NODE,
                    node,
                    NODE_TEXT
                            .replace("192.0.2.7\"", "192.0.2.7\"," + processText)
                            .replaceFirst("}$", ",\"succession\":\"" + part + "\"}"));
        }
        Row<ExpiredMember> row = new Row<>("member", ExpiredMember.class);
        String released = "{\"session\":" + SESSION_TEXT + ",\"epoch\":2,\"host\":\"h\",\"port\":1";
        assertRoundTrip(row, new ExpiredMember(SESSION, 2, "h", 1, null, null), released + "}");
        assertRoundTrip(row, new ExpiredMember(SESSION, 2, "h", 1, process, null), released + "," + processText + "}");
        assertRoundTrip(row, new ExpiredMember(SESSION, 2, "h", 1, null, true), released + ",\"exited\":true}");
    }

    @Test
    void aRoleOtherThanMember_isStoredByName() throws IOException {
        for (String role : List.of("JOINING", "INELIGIBLE", "JOINING_INELIGIBLE")) {
            Node node = new Node(
                    SESSION, NODE.details(), NODE.status(), AT, 2, AT, 9, NodeRole.valueOf(role), TestSettings.TIMING);
            assertRoundTrip(Row.NODE, node, NODE_TEXT.replace("MEMBER", role));
        }
    }

    @Test
    void aNamespace_roundTrips() throws IOException {
        assertRoundTrip(
                Row.NAMESPACE,
                new NamespaceBody(9, 3, 1, new Bootstrap(2, SESSION, true, false, null), LEADER, 2),
                "{\"revision\":9,\"nodes\":3,\"ended\":1,\"bootstrap\":{\"epoch\":2,\"bootstrapNode\":" + SESSION_TEXT
                        + ",\"confirmed\":true,\"hasDisks\":false},\"leader\":" + LEADER_TEXT + ",\"branches\":2}");
    }

    @Test
    void anEmptyNamespace_roundTrips() throws IOException {
        assertRoundTrip(
                Row.NAMESPACE,
                new NamespaceBody(0, 0, 0, new Bootstrap(1, null, false, false, null), LeaderRegister.empty(AT), 0),
                "{\"revision\":0,\"nodes\":0,\"ended\":0,\"bootstrap\":{\"epoch\":1,\"confirmed\":false,\"hasDisks\":false},"
                        + "\"leader\":{\"term\":0,\"since\":\"2026-11-01T12:00:00.000000001Z\"},\"branches\":0}");
    }

    @Test
    void aBranch_roundTrips() throws IOException {
        assertRoundTrip(Row.BRANCH, new Row.BranchBody(-5), "{\"number\":-5}");
    }

    @Test
    void endedSessions_roundTrip() throws IOException {
        String text = Row.ENDED.write(new SessionEnd[] {ENDING});
        assertThat(text).isEqualTo("[" + ENDING_TEXT + "]");
        assertThat(Row.ENDED.read(
                        "alpha", 7, text.getBytes(StandardCharsets.UTF_8), Row.ENDED.checksum("alpha", 7, text)))
                .containsExactly(ENDING);
    }

    @Test
    void h1_eachKindOfDeparture_roundTrips() throws IOException {
        Software etcd = new Software("etcd", ClusterKind.SUPERVISED);
        for (String kind : List.of("STOPPED", "SILENT", "FAILED", "RESET", "RETIRED")) {
            Departure departure = new Departure(
                    Departure.Kind.valueOf(kind),
                    2,
                    AT,
                    Instant.EPOCH,
                    true,
                    "10.0.0.7:5000",
                    etcd,
                    "status 1",
                    new Lapses(Instant.EPOCH, List.of(AT)));
            SessionEnd end = new SessionEnd(ENDING.incarnation(), SessionEnd.Reason.REMOVED, null, departure, true);
            String text =
                    "{\"incarnation\":{\"number\":5,\"implicit\":true},\"reason\":\"REMOVED\",\"departure\":{\"kind\":\""
                            + kind
                            + "\",\"epoch\":2,\"since\":\"2026-11-01T12:00:00.000000001Z\","
                            + "\"endedAt\":\"1970-01-01T00:00:00Z\",\"hasDisk\":true,"
                            + "\"address\":\"10.0.0.7:5000\",\"software\":{\"name\":\"etcd\",\"kind\":\"SUPERVISED\"},"
                            + "\"failure\":\"status 1\",\"lapses\":{\"first\":\"1970-01-01T00:00:00Z\","
                            + "\"latest\":[\"2026-11-01T12:00:00.000000001Z\"]}},\"hasBeenMember\":true}";
            assertRoundTrip(Row.ENDED, new SessionEnd[] {end}, "[" + text + "]");
            assertEntryRoundTrip(
                    new Change.NodeRemoved(9, NodeId.of(7), Optional.of(end)),
                    "{\"epoch\":2,\"removed\":7,\"ended\":" + text + "}");
        }
    }

    @Test
    void eachKindOfLogEntry_roundTrips() throws IOException {
        assertEntryRoundTrip(
                new Change.NodeChanged(NODE, Optional.of(ENDING)),
                "{\"epoch\":2,\"node\":" + NODE_TEXT + ",\"ended\":" + ENDING_TEXT + "}");
        assertEntryRoundTrip(new Change.NodeRemoved(9, NodeId.of(7), Optional.empty()), "{\"epoch\":2,\"removed\":7}");
        assertEntryRoundTrip(new Change.LeaderChanged(9, LEADER), "{\"epoch\":2,\"leader\":" + LEADER_TEXT + "}");
        assertEntryRoundTrip(
                new Change.BootstrapChanged(9, new Bootstrap(2, null, false, false, null)),
                "{\"epoch\":2,\"bootstrap\":{\"epoch\":2,\"confirmed\":false,\"hasDisks\":false}}");
    }

    @Test
    void theChecksum_isStable() {
        assertThat(Row.NODE.checksum("alpha", 7, "{}")).isEqualTo(509_063_627L);
    }

    @Test
    void anUnknownComponent_isRefused() {
        assertRefused("{\"epoch\":2,\"removed\":7,\"more\":1}");
    }

    @Test
    void aMissingComponent_isRefused() {
        assertRefused("{\"removed\":7}");
        assertRefused("{\"epoch\":2,\"node\":" + NODE_TEXT.replace("\"role\":\"MEMBER\",", "") + "}");
    }

    @Test
    void anotherRowsBody_isRefused() throws IOException {
        String body = Row.NODE.write(NODE);
        long checksum = Row.NODE.checksum("alpha", 7, body);
        assertThatThrownBy(() -> Row.NODE.read("alpha", 8, body.getBytes(StandardCharsets.UTF_8), checksum))
                .hasMessageContaining("\"node\" row 8 of namespace alpha");
        assertThatThrownBy(() -> Row.NODE.read("beta", 7, body.getBytes(StandardCharsets.UTF_8), checksum))
                .hasMessageContaining("\"node\" row 7 of namespace beta");
    }

    private static void assertRefused(String body) {
        long checksum = Row.LOG_ENTRY.checksum("alpha", 9, body);
        assertThatThrownBy(() -> Row.LOG_ENTRY.read("alpha", 9, body.getBytes(StandardCharsets.UTF_8), checksum))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("\"log_entry\" row 9 of namespace alpha cannot be read");
    }

    private static void assertEntryRoundTrip(Change change, String text) throws IOException {
        LogEntry entry = new LogEntry(change, 2);
        assertRoundTrip(Row.LOG_ENTRY, LogEntryBody.of(entry), text);
        assertThat(LogEntryBody.of(entry).at(9, NodeMap.empty())).isEqualTo(entry);
    }

    private static <T> void assertRoundTrip(Row<T> row, T value, String text) throws IOException {
        assertThat(row.write(value)).isEqualTo(text);
        assertThat(row.read("alpha", 7, text.getBytes(StandardCharsets.UTF_8), row.checksum("alpha", 7, text)))
                .isEqualTo(value);
    }
}
