package io.rollcall.systemtests.distribution.helm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.JvmSetup;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Sends requests to a pod's console port in the ways that clients in Kubernetes do. */
final class Https {
    private static final HttpClient PROBER =
            HttpClient.newBuilder().sslContext(trustingAll()).build();

    private Https() {}

    /** Returns whether a health check passes, without verifying the certificate. */
    static boolean probe(String url) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .timeout(JvmSetup.TIMEOUT)
                .build();
        try {
            return PROBER.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException notListening) {
            return false;
        }
    }

    /** Submits the sign-in form as a browser does that has opened {@code https://HOST:8443}. Returns the response. */
    static String signIn(Pod pod, String host, String password) throws IOException {
        String form = "user=admin&next=/&password=" + password;
        String head = "POST /signin HTTP/1.1\r\nOrigin: https://" + host + ":8443\r\n"
                + "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: " + form.length();
        return send(pod, trustingAll(), host, head, form);
    }

    /** Requests the metrics, and verifies that the CA has issued the pod's certificate for {@code host}. */
    static String scrape(Pod pod, Path ca, String host, String token) throws IOException, GeneralSecurityException {
        return send(pod, ConsoleHttp.trusting(ca), host, "GET /metrics HTTP/1.0\r\nAuthorization: Bearer " + token, "");
    }

    private static String send(Pod pod, SSLContext tls, String host, String head, String body) throws IOException {
        try (SSLSocket socket =
                (SSLSocket) tls.getSocketFactory().createSocket(new Socket(pod.address(), 8443), host, 8443, true)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(host)));
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.setSoTimeout((int) JvmSetup.TIMEOUT.toMillis());
            socket.getOutputStream()
                    .write((head + "\r\nHost: " + host + ":8443\r\nConnection: close\r\n\r\n" + body).getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static SSLContext trustingAll() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }
}
