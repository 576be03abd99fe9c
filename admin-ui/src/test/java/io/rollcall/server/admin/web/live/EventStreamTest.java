package io.rollcall.server.admin.web.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.javalin.Javalin;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLConnection;
import org.junit.jupiter.api.Test;

class EventStreamTest {
    @Test
    void eventsOfferedBeforeTheResponseStarts_replaceEachOther_butNotTheFirstEvent() throws IOException {
        EventStream stream = new EventStream("hello\n", () -> true, _ -> {});
        stream.offer("older\n");
        stream.offer("newer\n");

        Javalin server = Javalin.create(config ->
                        config.routes.get("/", ctx -> ctx.future(() -> EventStreams.start(stream, ctx))))
                .start("127.0.0.1", 0);
        URLConnection connection =
                URI.create("http://127.0.0.1:" + server.port()).toURL().openConnection();
        connection.setReadTimeout(60_000);
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8))) {
            assertThat(lines.readLine()).isEqualTo("hello");
            assertThat(lines.readLine()).isEqualTo("newer");
        } finally {
            stream.close();
            server.stop();
        }
    }
}
