package io.rollcall.systemtests.enrollment;

import io.rollcall.issuer.Credential;
import io.rollcall.net.HostPort;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** An HTTPS server with any certificate and canned responses, which records the first line of each request. */
final class ImpostorPort implements AutoCloseable {
    final List<String> requests = new CopyOnWriteArrayList<>();

    private final ServerSocket listening;
    private final String ca;
    private volatile String response = "";

    /** @param ca the response to {@code GET /v1/ca} */
    ImpostorPort(Credential credential, String ca) throws IOException, GeneralSecurityException {
        this.ca = ca;
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("server", credential.key(), new char[0], new Certificate[] {credential.certificate()});
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        listening = tls.getServerSocketFactory().createServerSocket(0, 10, InetAddress.getLoopbackAddress());
        Thread thread = new Thread(this::serve, "impostor");
        thread.setDaemon(true);
        thread.start();
    }

    HostPort address() {
        return new HostPort("localhost", listening.getLocalPort());
    }

    /** Sets the response to each POST request. */
    void respond(int status, String body) {
        response = http(status, body);
    }

    private static String http(int status, String body) {
        return "HTTP/1.1 " + status + " X\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private void serve() {
        while (!listening.isClosed()) {
            try (Socket socket = listening.accept()) {
                socket.setTcpNoDelay(true);
                BufferedReader in =
                        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
                String request = in.readLine();
                if (request != null) {
                    requests.add(request);
                    socket.getOutputStream()
                            .write((request.startsWith("GET") ? http(200, ca) : response)
                                    .getBytes(StandardCharsets.US_ASCII));
                    in.skip(Long.MAX_VALUE); // Waits until the client closes the connection.
                }
            } catch (IOException _) {
                // The client has rejected the certificate or the response, or the test has closed this server.
            }
        }
    }

    @Override
    public void close() throws IOException {
        listening.close();
    }
}
