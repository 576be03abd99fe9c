package io.rollcall.systemtests.frameworks;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.function.Executable;

/** Observes and resets the connections to some loopback ports. A relay cannot, because Ratis binds what it advertises. */
record LoopbackTraffic(List<Integer> ports) {
    private static final String END = "end-of-capture";
    private static final String CAPTURE = """
            import socket, struct
            capture = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
            capture.setsockopt(socket.SOL_SOCKET, 33, 1 << 27)  # SO_RCVBUFFORCE
            capture.bind(("lo", 0x800))
            print("capturing", flush=True)
            seen = b""
            while not seen.endswith(b"%s"):
                packet = capture.recv(1 << 17)
                if set(struct.unpack_from("!HH", packet, 20)) & set(%s):
                    seen += packet
            print("found:", b"%s" in seen)
            """;

    LoopbackTraffic {
        Tool.requireRoot("capturing packets and resetting connections");
    }

    /** Returns whether a packet contains the text while the action runs. */
    boolean contains(String text, Executable action) throws Throwable {
        try (ChildProcess capture = ChildProcess.command(
                List.of("/usr/bin/python3", "-c", CAPTURE.formatted(END, ports, text)), Map.of())) {
            capture.awaitLine("capturing");
            action.execute();
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.getFirst())) {
                socket.getOutputStream().write(END.getBytes(US_ASCII));
                return capture.awaitLine("found:").endsWith("True");
            }
        }
    }

    void resetConnections() throws Exception {
        String filter = String.join(
                " or ", ports.stream().map(port -> "dst 127.0.0.1:" + port).toList());
        try (ChildProcess reset =
                ChildProcess.command(List.of("ss", "--kill", "--tcp", "--numeric", filter), Map.of())) {
            reset.awaitText("ESTAB");
            assertThat(reset.exitCode()).isZero();
        }
    }
}
