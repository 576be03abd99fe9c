package io.rollcall.server.api.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.registry.NodeDetails;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the validation of request fields, including the address with which a node registers. */
class NodeFieldsTest {
    private static NodeDetails details(String ipAddress) {
        return NodeFields.details(ipAddress, 5000, List.of(), Map.of(), "");
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.7, 10.0.0.7, 10.0.0.7:5000",
        "node-7.example, node-7.example, node-7.example:5000",
        "1f3a9c0d22e7, 1f3a9c0d22e7, 1f3a9c0d22e7:5000",
        "0.raft_1.example., 0.raft_1.example., 0.raft_1.example.:5000",
        "127.0.0.1, 127.0.0.1, 127.0.0.1:5000",
        "240.0.0.255, 240.0.0.255, 240.0.0.255:5000",
        "fd00::7, fd00::7, [fd00::7]:5000",
        "[fd00::7], fd00::7, [fd00::7]:5000",
        "[FD00:0:0::7], fd00::7, [fd00::7]:5000",
        "fe80::1%eth0, fe80::1%eth0, [fe80::1%eth0]:5000",
    })
    void anAddress_isStoredInCanonicalForm_withoutBrackets(String ipAddress, String host, String address) {
        assertThat(details(ipAddress).host()).isEqualTo(host);
        assertThat(details(ipAddress).address()).isEqualTo(address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ":::::", "10.0.0.7:5000", "[10.0.0.7]", "[fd00::7]:5000", "a b", "<script>", "fd00::%"})
    void anInvalidAddress_isRefused_withoutBeingQuoted(String ipAddress) {
        assertRefused(ipAddress, "ip_address: invalid address (expected: an IP address or a host name)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"fd00::7%eth0", "[::1%lo]"})
    void aZone_isRefused_exceptOnALinkLocalAddress(String ipAddress) {
        assertRefused(
                ipAddress,
                "ip_address: invalid address (expected: no IPv6 zone; only link-local addresses may have a zone)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"0.0.0.0", "0.1.2.3", "::", "[0::0]", "::ffff:0.0.0.0", "224.0.0.1", "ff02::1", "255.255.255.255"
            })
    void anAddressOfNoSingleHost_isRefused(String ipAddress) {
        assertRefused(
                ipAddress,
                "ip_address: invalid address (expected: an address that other hosts can connect to, not a wildcard,"
                        + " multicast or broadcast address)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.256", "10.0.0", "10.0.0.7.", "010.0.0.7", "1.2.3.4.5", "0", "0x7f000001"})
    void aMalformedIpv4Address_isNotTakenForAHostName(String ipAddress) {
        assertRefused(
                ipAddress,
                "ip_address: invalid address (expected: an IPv4 address of four numbers from 0 to 255, without"
                        + " leading zeros)");
    }

    @Test
    void aRun_needsAPlainName_theReadyStep_andNoDisk() {
        assertThat(NodeFields.run("lr=0.1,seed=3", false, true)).isEqualTo("lr=0.1,seed=3");
        assertThat(NodeFields.run("", true, false)).isNull();
        assertThatThrownBy(() -> NodeFields.run("s".repeat(129), false, true)).hasMessageContaining("129 characters");
        assertThatThrownBy(() -> NodeFields.run("seed 3", false, true)).hasMessageContaining("invalid character");
        assertThatThrownBy(() -> NodeFields.run("a", true, true)).hasMessageContaining("the run or the epoch file");
        assertThatThrownBy(() -> NodeFields.run("a", false, false)).hasMessageContaining("call join instead");
    }

    @Test
    void aClientVersion_isBounded_andAnUpgradeNeedsNoMoreQuota() {
        assertThat(withVersion("").clientVersion()).isNull();
        for (String version : List.of("0.1.0-SNAPSHOT", "0.1.0.dev0", "1.2.0-rc.1+build_7", "1".repeat(64))) {
            NodeDetails details = withVersion(version);
            assertThat(details.clientVersion()).isEqualTo(version);
            assertThat(details.bytes()).isEqualTo(withVersion("").bytes());
            assertThat(details.estimatedBytes())
                    .isEqualTo(withVersion("1").estimatedBytes())
                    .isGreaterThan(withVersion("").estimatedBytes());
        }
        assertRefused(() -> withVersion("1".repeat(65)), "client_version: 65 characters (expected: at most 64)");
        for (String version : List.of("1 0", "1\n", "<b>", "1\u001b[2J", "1\u202e", "\u0661")) {
            assertRefused(
                    () -> withVersion(version),
                    "client_version: invalid character (expected: ASCII letters, digits or any of .+-_)");
        }
    }

    private static NodeDetails withVersion(String version) {
        return NodeFields.details("10.0.0.7", 5000, List.of(), Map.of(), version);
    }

    @Test
    void aHostNameThatDnsCannotResolve_isRefused() {
        for (String name : List.of("node..example", "x".repeat(64) + ".example")) {
            assertRefused(
                    name, "ip_address: invalid address (expected: a host name with 1 to 63 characters between dots)");
        }
    }

    @Test
    void aNodeId_isPositive() {
        assertThat(NodeFields.nodeId("leader_id", 1).value()).isEqualTo(1);
        assertRefused(() -> NodeFields.nodeId("leader_id", -1), "leader_id: -1 (expected: 0 to 2147483647)");
    }

    @Test
    void aPort_isWithinItsRange() {
        assertThat(details(1, List.of(), Map.of()).port()).isEqualTo(1);
        assertThat(details(65_535, List.of(), Map.of()).port()).isEqualTo(65_535);
        assertRefused(() -> details(0, List.of(), Map.of()), "port: 0 (expected: 1 to 65535)");
        assertRefused(() -> details(65_536, List.of(), Map.of()), "port: 65536 (expected: 1 to 65535)");
    }

    @Test
    void capabilities_areLimitedInCountAndLength() {
        List<String> atLimit = Collections.nCopies(64, "c".repeat(128));
        assertThat(details(5000, atLimit, Map.of()).capabilities()).isEqualTo(atLimit);
        assertRefused(
                () -> details(5000, Collections.nCopies(65, "raft"), Map.of()),
                "capabilities: 65 entries (expected: at most 64)");
        assertRefused(
                () -> details(5000, List.of("c".repeat(129)), Map.of()),
                "capabilities: 129 characters (expected: 1 to 128)");
        assertRefused(() -> details(5000, List.of(""), Map.of()), "capabilities: 0 characters (expected: 1 to 128)");
    }

    @Test
    void metadata_isLimitedInCountAndLength() {
        Map<String, String> longest = Map.of("k".repeat(128), "v".repeat(1024), "k", "");
        assertThat(metadata(longest)).isEqualTo(longest);
        assertThat(metadata(entries(64))).hasSize(64);
        assertRefused(() -> metadata(entries(65)), "metadata: 65 entries (expected: at most 64)");
        assertRefused(
                () -> metadata(Map.of("k".repeat(129), "")), "metadata keys: 129 characters (expected: 1 to 128)");
        assertRefused(() -> metadata(Map.of("", "v")), "metadata keys: 0 characters (expected: 1 to 128)");
        assertRefused(
                () -> metadata(Map.of("k", "v".repeat(1025))),
                "metadata values: 1025 characters (expected: 0 to 1024)");
    }

    @Test
    void metadata_isLimitedInTotalBytes() {
        // This metadata is exactly at the 16 KiB limit: it has 16 entries, and each entry's key and value total 1024
        // bytes.
        Map<String, String> atLimit = new HashMap<>();
        for (int i = 10; i < 26; i++) {
            atLimit.put("" + i, "v".repeat(1022));
        }
        assertThat(metadata(atLimit)).hasSize(16);
        atLimit.put("10", "v".repeat(1021) + "\u00e9");
        assertRefused(() -> metadata(atLimit), "metadata: 16385 bytes in total (expected: at most 16384)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\n", "\u202eb", "\ud800", "\ufeff", "\u2067", "\u2028", "\u2029"})
    void nonPrintableCharacters_areRefused_inEveryField(String text) {
        String expected =
                ": contains a non-printable character (expected: no control characters or bidirectional overrides)";
        assertRefused(() -> details(5000, List.of(text), Map.of()), "capabilities" + expected);
        assertRefused(() -> metadata(Map.of(text, "")), "metadata keys" + expected);
        assertRefused(() -> metadata(Map.of("k", text)), "metadata values" + expected);
        assertRefused(() -> NodeFields.reason(text), "reason" + expected);
    }

    @Test
    void aReason_isRequired_limitedInLength_andKeptUnchanged() {
        assertThat(NodeFields.reason("Umzug nach K\u00f6ln, 2 Uhr")).isEqualTo("Umzug nach K\u00f6ln, 2 Uhr");
        assertThat(NodeFields.reason("r".repeat(512))).hasSize(512);
        assertRefused(() -> NodeFields.reason(""), "reason: 0 characters (expected: 1 to 512)");
        assertRefused(() -> NodeFields.reason("r".repeat(513)), "reason: 513 characters (expected: 1 to 512)");
    }

    @Test
    void aQuery_isLimitedInItsNumberOfCapabilities() {
        List<String> atLimit = IntStream.range(0, 64).mapToObj(i -> "c" + i).toList();
        assertThat(NodeFields.query(List.of(), atLimit, 0).capabilities()).containsExactlyInAnyOrderElementsOf(atLimit);
        assertRefused(
                () -> NodeFields.query(List.of(), Collections.nCopies(65, "raft"), 0),
                "capabilities: 65 entries (expected: at most 64)");
    }

    @Test
    void thePageSize_isLimited_andZeroMeansAll() {
        assertThat(NodeFields.pageSize(0)).isEqualTo(Integer.MAX_VALUE);
        assertThat(NodeFields.pageSize(1)).isEqualTo(1);
        assertThat(NodeFields.pageSize(10_000)).isEqualTo(10_000);
        assertRefused(() -> NodeFields.pageSize(10_001), "page_size: 10001 (expected: 1 to 10000, or 0 for all nodes)");
    }

    private static NodeDetails details(int port, List<String> capabilities, Map<String, String> metadata) {
        return NodeFields.details("10.0.0.7", port, capabilities, metadata, "");
    }

    private static Map<String, String> metadata(Map<String, String> metadata) {
        return details(5000, List.of(), metadata).metadata();
    }

    private static Map<String, String> entries(int count) {
        Map<String, String> entries = new HashMap<>();
        for (int i = 0; i < count; i++) {
            entries.put("key" + i, "");
        }
        return entries;
    }

    private static void assertRefused(String ipAddress, String message) {
        assertRefused(() -> details(ipAddress), message);
    }

    private static void assertRefused(ThrowingCallable call, String message) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.BAD_FIELD))
                .hasMessage(message);
    }
}
