package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests that malformed requests cause neither an internal error nor a stack trace in the log. */
@Tag("e2e")
class MalformedRequestsTest extends GatewayConsoleTest {
    private static final String FORM = "Content-Type: application/x-www-form-urlencoded";
    private static final String HUGE = "99999999999999999999";

    private final SoftAssertions softly = new SoftAssertions();
    private String cookie = "";

    @Test
    void malformedRequests_getAClientError_andLogNoStackTrace() throws IOException {
        fixture.register("alpha", 1, List.of(TestNode.leader(1)));
        cookie = fixture.newSession();
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        root.addAppender(log);
        try {
            sendMalformedForms();
            sendMalformedUrls();
            sendMalformedHeaders();
            sendMalformedFraming();
        } finally {
            root.detachAppender(log);
        }
        softly.assertAll();
        assertThat(log.list)
                .filteredOn(event -> event.getThrowableProxy() != null)
                .isEmpty();
    }

    private void sendMalformedForms() throws IOException {
        expect(400, "POST /signin", FORM, "user=%zz&password=%");
        expect(415, "POST /signin", FORM + "; charset=nonsense", "user=a");
        expect(415, "POST /signin", FORM + "; charset=\"", "user=a");
        expect(415, "POST /signin", "Content-Type: multipart/form-data", "user=a");
        expect(415, "POST /signin", "Content-Type: multipart/form-data; boundary=b", "--b\r\nuser");
        expect(415, "POST /account", "Content-Type: Multipart/Form-Data; boundary=b", "--b\r\ncsrf");
        expect(401, "POST /signin", "Content-Type: application/json", "{\"user\":");
        expect(401, "POST /signin", FORM + "; charset=\"UTF-8\"", "user=a");
        expect(400, "POST /signin", FORM, "user=%ff&password=%ed%a0%80");
        expect(401, "POST /signin", FORM, "user=%00&password=%00&&=&next");
    }

    private void sendMalformedUrls() throws IOException {
        expect(400, "GET /signin?next=%", "", "");
        expect(400, "GET /api/v1/audit?text=%zz", "", "");
        expect(400, "GET /namespaces/%zz", "", "");
        expect(400, "GET /namespaces/%ff", "", "");
        expect(400, "GET /api/v1/audit?before=" + HUGE, "", "");
        expect(400, "GET /connect?node=-1", "", "");
        expect(404, "GET /api/v1/audit/" + HUGE, "", "");
        expect(404, "GET /events/9223372036854775807", "", "");
        expect(404, "GET /events/-1", "", "");
        expect(404, "GET /namespaces/alpha/nodes/" + HUGE, "", "");
        expect(400, "GET /namespaces/alpha/remove-nodes?node=-1", "", "");
        expect(200, "GET /namespaces?page=2147483647&text=%00", "", "");
        expect(200, "GET /namespaces/alpha?page=2147483647", "", "");
        expect(200, "GET /search?q=%0d%0a&q=%00", "", "");
        expect(400, "GET /search?q=%ff", "", "");
    }

    private void sendMalformedHeaders() throws IOException {
        expect(415, "GET /api/v1/audit?text=a", "Content-Type: text/plain; charset=nonsense", "");
        expect(200, "GET /account", "Cookie: =;;\"; $Version=x; a=\"\\", "");
        expect(401, "POST /signin", "Cookie: __Host-rollcall-device=.", "user=admin");
        expect(200, "GET /account", "Accept-Encoding: ;q=x,,", "");
        expect(200, "GET /", "Rollcall-Refresh: true\r\nShown-Parts: a a  a", "");
        expect(401, "GET /api/v1/audit", "Authorization: Bearer rollcall_\u00ff", "");
        // The request has a valid session cookie, so a token that is not Rollcall's is taken for a sign-in proxy's.
        expect(200, "GET /api/v1/audit", "Authorization: Bearer \u00ff", "");
        expect(404, "UNKNOWN /livez", "", "");
    }

    private void sendMalformedFraming() throws IOException {
        for (String rest : List.of(
                "Host: [:x\r\n\r\n",
                "Host: localhost\r\nContent-Length: " + HUGE + "\r\n\r\n",
                "Host: localhost\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n")) {
            RawHttpClient.Response response = new RawHttpClient(fixture.certificates, fixture.console.port())
                    .send("POST /signin HTTP/1.1\r\nConnection: close\r\n" + rest);
            softly.assertThat(response.status()).as(rest).isEqualTo(400);
        }
    }

    private void expect(int status, String request, String header, String body) throws IOException {
        RawHttpClient.Response response = new RawHttpClient(fixture.certificates, fixture.console.port())
                .send(request + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nSec-Fetch-Site: same-origin\r\n"
                        + "Cookie: __Host-rollcall=" + cookie + "\r\n" + (header.isEmpty() ? "" : header + "\r\n")
                        + "Content-Length: " + body.length() + "\r\n\r\n" + body);
        softly.assertThat(response.status()).as("%s %s", request, header).isEqualTo(status);
    }
}
