package io.rollcall.server.testing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.rollcall.issuer.Credential;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** An HTTPS server that responds with either a JSON Web Key Set (JWKS) or an error status, as set by the test. */
public final class FakeJwksServer implements AutoCloseable {
    private static final String PASSWORD = "changeit";

    private record Response(int status, byte[] content) {}

    private final HttpsServer server;
    private volatile Response response = new Response(503, new byte[0]);
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Set<String> headerNames = ConcurrentHashMap.newKeySet();
    private final AtomicInteger completedFetches = new AtomicInteger();

    /**
     * Starts the server. It responds with 503 until {@link #serve} is called.
     *
     * @param identity the server's certificate and key, which must be valid for localhost
     */
    public FakeJwksServer(Credential identity) throws IOException, GeneralSecurityException {
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls(identity)));
        server.createContext("/", this::handle);
        server.start();
    }

    private static SSLContext tls(Credential identity) throws IOException, GeneralSecurityException {
        KeyStore keyStore = emptyStore();
        keyStore.setKeyEntry(
                "server", identity.key(), PASSWORD.toCharArray(), new Certificate[] {identity.certificate()});
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(keyStore, PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private void handle(HttpExchange exchange) throws IOException {
        requests.add(
                exchange.getRequestURI() + " " + exchange.getRequestHeaders().getFirst("Authorization"));
        headerNames.addAll(exchange.getRequestHeaders().keySet());
        Response current = response;
        try (exchange) {
            exchange.sendResponseHeaders(current.status, current.content.length == 0 ? -1 : current.content.length);
            exchange.getResponseBody().write(current.content);
            completedFetches.incrementAndGet();
        }
    }

    /** Returns the path and the Authorization header of each request so far. */
    public List<String> requests() {
        return List.copyOf(requests);
    }

    /** Returns the names of all request headers so far, in which only the first letter is uppercase. */
    public Set<String> headerNames() {
        return Set.copyOf(headerNames);
    }

    public String url() {
        return "https://localhost:" + server.getAddress().getPort() + "/jwks.json";
    }

    /** Responds to all further requests with this content. */
    public void serve(String content) {
        response = new Response(200, content.getBytes(StandardCharsets.UTF_8));
    }

    /** Responds to all further requests with this status and an empty body. */
    public void fail(int status) {
        response = new Response(status, new byte[0]);
    }

    /**
     * Waits until the server has answered {@code count} requests that started after this method was called. One request
     * may already be in flight, so this method waits for {@code count + 1} responses.
     */
    public void awaitFetches(int count) {
        int target = completedFetches.get() + count + 1;
        Eventually.await().until(() -> completedFetches.get() >= target);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
