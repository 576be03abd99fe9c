package io.rollcall.client.internal.enrollment;

import io.rollcall.client.internal.concurrent.SharedThreads;
import io.rollcall.net.HostPort;
import io.rollcall.net.Route;
import io.rollcall.tls.HostNames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * One HTTPS request on its own connection, with a limit on the total time and on the size of the response. The class
 * uses {@link HttpsURLConnection}, because Java 17's {@code HttpClient} cannot be closed and keeps a thread.
 */
final class HttpsCall {
    private static final int MAX_RESPONSE_BYTES = 256 << 10;

    private final HttpsURLConnection connection;
    private volatile boolean isAbandoned;
    private volatile boolean isHostNameWrong;

    @SuppressWarnings("ArrayRecordComponent") // Responses are never compared.
    record Response(int status, byte[] body) {}

    /** Thrown when a trusted CA issued the server's certificate, but not for the host in the address. */
    static final class WrongHostNameException extends IOException {
        WrongHostNameException(IOException cause) {
            super(cause);
        }
    }

    private HttpsCall(HostPort server, String path, X509TrustManager trust) throws IOException {
        connection = (HttpsURLConnection) new URL("https://" + server + path)
                .openConnection(Route.to(server).toProxy());
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, new TrustManager[] {trust}, null);
            connection.setSSLSocketFactory(tls.getSocketFactory());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK does not support TLS", e);
        }
        connection.setInstanceFollowRedirects(false);
        connection.setUseCaches(false);
        connection.setRequestProperty("Connection", "close");
    }

    /** Sends a GET request to a server that is not authenticated at all. The caller must verify the response. */
    static Response getUnverified(HostPort server, String path, Duration timeout) throws IOException {
        HttpsCall call = new HttpsCall(server, path, new TrustAnyServer());
        call.connection.setHostnameVerifier((host, session) -> true);
        return call.await(null, timeout);
    }

    /** Sends a POST request. No part of it is sent unless the server's certificate is trusted and names the host. */
    static Response post(HostPort server, String path, X509TrustManager trust, String body, Duration timeout)
            throws IOException {
        HttpsCall call = new HttpsCall(server, path, trust);
        // Always set a host name verifier. Otherwise, the connection would use the JVM's default verifier, which the
        // application may have changed to accept any host name.
        call.connection.setHostnameVerifier(call::acceptsMismatch);
        return call.await(body, timeout);
    }

    /**
     * Decides whether to accept a certificate in which the JDK has not found the host name. The JDK never matches a
     * name with an underscore, so this method checks such a name itself, and refuses all other mismatches.
     */
    private boolean acceptsMismatch(String host, SSLSession session) {
        try {
            if (host.contains("_")) {
                HostNames.verify(host, (X509Certificate) session.getPeerCertificates()[0]);
                return true;
            }
        } catch (CertificateException | SSLPeerUnverifiedException e) {
            isHostNameWrong = true;
            return false;
        }
        isHostNameWrong = true;
        return false;
    }

    /**
     * Runs the request on another thread. The connection's own timeouts cover neither a DNS lookup nor a server that
     * sends one byte at a time, and its reads cannot be interrupted.
     */
    private Response await(@Nullable String body, Duration timeout) throws IOException {
        int millis = (int) Math.max(1, timeout.toMillis());
        connection.setConnectTimeout(millis);
        connection.setReadTimeout(millis);
        FutureTask<Response> task = new FutureTask<>(() -> exchange(body));
        SharedThreads.INSTANCE.execute(task);
        try {
            return task.get(millis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            IOException failure = e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
            throw isHostNameWrong ? new WrongHostNameException(failure) : failure;
        } catch (TimeoutException e) {
            throw abandon(new SocketTimeoutException("no response in time"), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw abandon(new InterruptedIOException("the request was interrupted"), e);
        }
    }

    private IOException abandon(IOException failure, Exception cause) {
        isAbandoned = true;
        SharedThreads.INSTANCE.execute(connection::disconnect); // This can block until a read has returned.
        failure.initCause(cause);
        return failure;
    }

    private Response exchange(@Nullable String body) throws IOException {
        try {
            if (body != null) {
                byte[] bytes = body.getBytes(StandardCharsets.US_ASCII);
                connection.setRequestProperty("Content-Type", "application/jose");
                connection.setFixedLengthStreamingMode(bytes.length);
                connection.setDoOutput(true);
                try (OutputStream out = connection.getOutputStream()) {
                    out.write(bytes);
                }
            }
            int status = connection.getResponseCode();
            InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream();
            return new Response(status, in == null ? new byte[0] : readBody(in));
        } finally {
            connection.disconnect();
        }
    }

    private byte[] readBody(InputStream in) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        byte[] buffer = new byte[8192];
        for (int count = in.read(buffer); count >= 0 && !isAbandoned; count = in.read(buffer)) {
            body.write(buffer, 0, count);
            if (body.size() > MAX_RESPONSE_BYTES) {
                throw new ProtocolException("the response exceeds " + (MAX_RESPONSE_BYTES >> 10) + " KiB");
            }
        }
        return body.toByteArray();
    }

    private static final class TrustAnyServer implements X509TrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("this trust manager is only for servers");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
