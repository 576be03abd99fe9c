package io.rollcall.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests tables that loopback cannot produce. {@link MemberProbeTest} uses real sockets. */
class LocalSocketsTest {
    private static final InetSocketAddress CLIENT = new InetSocketAddress("10.0.0.9", 40_000);
    private static final InetSocketAddress SERVER = new InetSocketAddress("10.0.0.1", 5000);
    private static final String MAPPED = "00000000000000000000FFFF";
    private static final Map<String, String> ADDRESSES = Map.of(
            "any",
            "00000000",
            "any6",
            "0".repeat(32),
            "probed",
            "0A000001",
            "mapped",
            MAPPED + "0A000001",
            "another",
            "0A000002");

    @TempDir
    private Path process;

    /** The columns are where the connection has ended, and where this process and another one listen. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            probed  | any     |         | true
            probed  | probed  |         | true
            mapped  | any6    |         | true
            mapped  | mapped  |         | true
            probed  | any     | another | true
            # The address is another machine's, or is translated to a container's.
                    | any     |         | false
            # The address is translated to another one of this machine.
            another | any     |         | false
            probed  |         | any     | false
            probed  | another |         | false
            probed  | any     | any     | false
            probed  | any     | any6    | false
            mapped  | any6    | probed  | false
            probed  | any     | mapped  | false
            """)
    void b4_aConnectionIsOwn_onlyIfItEndsHere_andNobodyElseListens(
            String end, String own, String foreign, boolean isOwn) throws IOException {
        Files.createDirectories(process.resolve("net"));
        Files.writeString(process.resolve("net/tcp"), "  sl  local_address rem_address   st\n");
        Files.createSymbolicLink(Files.createDirectory(process.resolve("fd")).resolve("3"), Path.of("socket:[11]"));
        add(end, "01", 0);
        add(own, "0A", 11);
        add(foreign, "0A", 12);

        assertThat(LocalSockets.isAcceptedBy(process, CLIENT, SERVER, true)).isEqualTo(isOwn);
    }

    @Test
    void b4_withoutProc_noConnectionIsOwn() {
        assertThat(LocalSockets.isAcceptedBy(process, CLIENT, SERVER, true)).isFalse();
    }

    private void add(String name, String state, int inode) throws IOException {
        if (name == null) {
            return;
        }
        String local = ADDRESSES.get(name);
        boolean isIpv6 = local.length() > 8;
        String remote = state.equals("0A")
                ? "0".repeat(local.length()) + ":0000"
                : words((isIpv6 ? MAPPED : "") + "0A000009") + ":9C40";
        Path table = process.resolve(isIpv6 ? "net/tcp6" : "net/tcp");
        if (Files.notExists(table)) {
            Files.writeString(table, "  sl  local_address remote_address   st\n");
        }
        Files.writeString(
                table,
                "   0: " + words(local) + ":1388 " + remote + " " + state
                        + " 00000000:00000000 00:00000000 00000000  1000        0 " + inode + " 1\n",
                StandardOpenOption.APPEND);
    }

    private static String words(String address) {
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(address)).order(ByteOrder.nativeOrder());
        StringBuilder text = new StringBuilder();
        while (bytes.hasRemaining()) {
            text.append(HexFormat.of().withUpperCase().toHexDigits(bytes.getInt()));
        }
        return text.toString();
    }
}
