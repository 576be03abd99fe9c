package io.rollcall.server.auth.token;

import com.nimbusds.jose.util.Resource;
import com.nimbusds.jose.util.ResourceRetriever;
import io.rollcall.tls.ServerTrust;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Downloads a JWKS with limits on total time and size. Redirects are not followed, and a slow server is disconnected at
 * the deadline. Downloads block the calling thread. Thread-safe.
 */
public final class JwksDownloader implements ResourceRetriever {
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    private static final int MAX_RESPONSE_BYTES = 256 << 10;
    private static final int BUFFER_BYTES = 8 << 10;
    private static final int MIN_FAILURE_STATUS = 300;

    private final Duration timeout;
    private final ScheduledExecutorService watchdog;
    private final Executor disconnector;
    private final ServerTrust trust;

    /**
     * @param watchdog detects the deadline of a download. The caller must shut this executor down.
     * @param disconnector aborts the download. Aborting blocks while a read is in progress, and the server controls the
     *     duration of that read, so this executor must not have threads that other tenants depend on (I4).
     */
    public JwksDownloader(
            Duration timeout, ScheduledExecutorService watchdog, Executor disconnector, ServerTrust trust) {
        this.timeout = timeout;
        this.watchdog = watchdog;
        this.disconnector = disconnector;
        this.trust = trust;
    }

    @Override
    public Resource retrieveResource(URL address) throws IOException {
        return retrieve(address, Map.of());
    }

    /** Sends additional request headers, which reach no other URL because redirects are not followed. */
    public Resource retrieve(URL address, Map<String, String> headers) throws IOException {
        if (!(address.openConnection() instanceof HttpURLConnection connection)) {
            throw new IOException("not an HTTP or HTTPS URL");
        }
        int millis = Math.toIntExact(timeout.toMillis());
        connection.setConnectTimeout(millis);
        connection.setReadTimeout(millis);
        connection.setInstanceFollowRedirects(false);
        connection.setUseCaches(false);
        headers.forEach(connection::setRequestProperty);
        if (connection instanceof HttpsURLConnection https) {
            trust.socketFactory().ifPresent(https::setSSLSocketFactory);
        }
        AtomicBoolean timedOut = new AtomicBoolean();
        ScheduledFuture<?> timeoutTask = watchdog.schedule(
                () -> {
                    // Set the flag before disconnecting, so that the failed read is reported as a timeout.
                    timedOut.set(true);
                    disconnector.execute(connection::disconnect);
                },
                millis,
                TimeUnit.MILLISECONDS);
        try {
            return read(connection, timedOut);
        } catch (IOException | RuntimeException e) {
            // HttpURLConnection may throw any exception when another thread disconnects it.
            if (timedOut.get()) {
                throw new IOException("timed out after " + timeout.toSeconds() + " s", e);
            }
            if (e instanceof SSLException refused) {
                throw trust.explain(refused, "jwks-ca");
            }
            throw e;
        } finally {
            timeoutTask.cancel(false);
            connection.disconnect();
        }
    }

    /**
     * Connects and reads the response. Another thread disconnects the connection at the deadline, but that has no
     * effect if the connection is not established yet. This method therefore checks {@code timedOut} after connecting.
     */
    private static Resource read(HttpURLConnection connection, AtomicBoolean timedOut) throws IOException {
        connection.connect();
        checkDeadline(timedOut);
        int status = connection.getResponseCode();
        if (status >= MIN_FAILURE_STATUS) {
            throw new IOException("HTTP status " + status);
        }
        try (InputStream body = connection.getInputStream()) {
            byte[] bytes = read(body, timedOut);
            @Nullable String type = connection.getContentType();
            return new Resource(new String(bytes, StandardCharsets.UTF_8), type);
        }
    }

    /**
     * Reads the response body and checks {@code timedOut} after each read. This check is needed because another
     * thread cannot abort a download while the server is sending data slowly. To disconnect, that thread needs the
     * input stream's lock, which the reading thread holds almost constantly.
     */
    private static byte[] read(InputStream body, AtomicBoolean timedOut) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int length = body.read(buffer); length >= 0; length = body.read(buffer)) {
            checkDeadline(timedOut);
            bytes.write(buffer, 0, length);
            if (bytes.size() > MAX_RESPONSE_BYTES) {
                throw new IOException("the response exceeds " + MAX_RESPONSE_BYTES + " bytes");
            }
        }
        checkDeadline(timedOut);
        return bytes.toByteArray();
    }

    private static void checkDeadline(AtomicBoolean timedOut) throws IOException {
        if (timedOut.get()) {
            throw new IOException("deadline exceeded");
        }
    }
}
