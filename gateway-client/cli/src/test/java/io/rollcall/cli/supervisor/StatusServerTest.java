package io.rollcall.cli.supervisor;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.net.HostPort;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StatusServerTest {
    private static final String PROBE = "GET /ready HTTP/1.1\r\nHost: db1\r\n\r\n";
    private static final String OK = "HTTP/1.1 200";
    private static final Duration NO_TIMEOUT = Duration.ofDays(1);

    private final HostPort address = new HostPort("127.0.0.1", TestPorts.reserve());
    private final List<AutoCloseable> resources = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @ParameterizedTest(name = "after {0} bytes of a request")
    @ValueSource(ints = {0, 7, 25})
    void atTheLimit_theOldestConnectionIsClosed_andAProbeSucceeds(int sent) throws IOException {
        listen(NO_TIMEOUT);
        Socket oldest = connect("");
        Socket second = connect(PROBE.substring(0, sent));
        send(oldest, PROBE.substring(0, sent)); // Sending slowly does not make a connection younger.
        assertThat(response(connect(PROBE))).as("below the limit").startsWith(OK);
        for (int open = 2; open < StatusServer.MAX_CONNECTIONS; open++) {
            connect(PROBE.substring(0, sent));
        }

        assertThat(response(connect(PROBE))).as("at the limit").startsWith(OK);

        assertThat(response(oldest)).isEmpty();
        send(second, PROBE.substring(sent));
        assertThat(response(second)).startsWith(OK);
    }

    @Test
    void anIdleConnection_timesOut() throws IOException {
        listen(Duration.ofMillis(1));

        assertThat(response(connect(""))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "OPTIONS /ready HTTP/1.0,       200",
        "HEAD /ready?from=lb HTTP/1.1,  200",
        "GET http://db1/ready HTTP/1.1, 200",
        "GET /other HTTP/1.1,           404",
        "CONNECT db1:80 HTTP/1.1,       404",
        "GET /% HTTP/1.1,               400",
        "hello,                         400"
    })
    void aRequest_isAnswered_withoutWaitingForItsBody(String requestLine, int status) throws IOException {
        listen(NO_TIMEOUT);

        assertThat(response(connect(requestLine + "\r\nContent-Length: 9\r\n\r\n")))
                .startsWith("HTTP/1.1 " + status);
    }

    @Test
    void forTheAddressOfAContainersHost_allInterfacesAnswer() throws IOException {
        resources.add(new StatusServer(new HostPort("192.0.2.1", address.port()), NO_TIMEOUT, _ -> 200));

        assertThat(response(connect(PROBE))).startsWith(OK);
    }

    @Test
    void aPortInUse_isReported() throws IOException {
        listen(NO_TIMEOUT);

        assertThatThrownBy(() -> new HealthEndpoint().listen(address))
                .hasMessageContainingAll("cannot listen at " + address, "check --http-port");
    }

    private void listen(Duration timeout) throws IOException {
        resources.add(new StatusServer(address, timeout, path -> path.equals("/ready") ? 200 : 404));
    }

    private Socket connect(String text) throws IOException {
        Socket socket = new Socket(address.host(), address.port());
        resources.add(socket);
        socket.setSoTimeout(60_000);
        send(socket, text);
        return socket;
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(US_ASCII));
    }

    /** Reads until the server closes the connection. */
    private static String response(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }
}
