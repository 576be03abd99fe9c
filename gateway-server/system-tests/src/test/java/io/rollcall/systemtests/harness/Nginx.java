package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs a real nginx, which {@code scripts/test} unpacks from Debian's package. */
public final class Nginx {
    private static final Pattern BLOCK = Pattern.compile("^```nginx\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE);

    private Nginx() {}

    /** Returns the configuration in docs/reference/proxies.md. */
    public static String documentedBlock() {
        Matcher block = BLOCK.matcher(GuideText.page(GuideText.PROXIES));
        assertThat(block.find()).isTrue();
        return block.group(1);
    }

    /**
     * Starts nginx as a single process, and waits until it listens.
     *
     * @param http the directives of the {@code http} context
     */
    public static ChildProcess start(Path dir, String http) throws IOException {
        Path file = Files.writeString(dir.resolve("nginx.conf"), """
                daemon off;
                master_process off;
                pid nginx.pid;
                error_log stderr notice;
                events {}
                http {
                    access_log off;
                    client_body_temp_path nginx-temp;
                    fastcgi_temp_path nginx-temp;
                    proxy_temp_path nginx-temp;
                    scgi_temp_path nginx-temp;
                    uwsgi_temp_path nginx-temp;
                %s
                }
                """.formatted(http));
        ChildProcess nginx = ChildProcess.command(
                List.of(Tool.NGINX.path(), "-e", "stderr", "-p", dir.toString(), "-c", file.toString()), Map.of());
        try {
            nginx.awaitText("getrlimit"); // nginx logs this line after it has opened its ports.
            return nginx;
        } catch (RuntimeException | Error e) {
            nginx.close();
            throw e;
        }
    }
}
