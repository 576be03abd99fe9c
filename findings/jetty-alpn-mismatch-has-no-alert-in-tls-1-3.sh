#!/usr/bin/env bash
# This script tests what a client that offers only HTTP/2, as gRPC clients do, sees at an HTTP/1.1 port of Jetty 12.1.14
# on JDK 17.
#
# Expected: the handshake fails with the alert no_application_protocol (RFC 7301 §3.2), in any version of TLS.
# Observed: the client receives that alert only with TLS 1.2. With TLS 1.3, the connection just ends, so the client
# cannot distinguish the wrong port from an outage.
# Workaround: make the engine's protocol selector return "" instead of null. The handshake then selects no protocol.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars org.eclipse.jetty:jetty-alpn-java-server:12.1.14 org.slf4j:slf4j-nop:2.0.17
keytool -genkeypair -keyalg EC -dname CN=localhost -keystore server.p12 -storepass temporary 2>keytool.log

cat >Serve.java <<'END'
import org.eclipse.jetty.alpn.server.ALPNServerConnectionFactory;
import org.eclipse.jetty.server.*;
import org.eclipse.jetty.util.ssl.SslContextFactory;

public class Serve {
    public static void main(String[] args) throws Exception {
        SslContextFactory.Server tls = new SslContextFactory.Server();
        tls.setKeyStorePath("server.p12");
        tls.setKeyStorePassword("temporary");
        Server server = new Server();
        ServerConnector connector = new ServerConnector(
                server, tls, new ALPNServerConnectionFactory("http/1.1"), new HttpConnectionFactory());
        connector.setHost("127.0.0.1");
        server.addConnector(connector);
        server.start();
        System.out.println(connector.getLocalPort());
    }
}
END
java -cp 'lib/*' Serve.java >port &
PROCESSES+=($!)
eventually test -s port

handshake() {
  openssl s_client -connect "127.0.0.1:$(<port)" "-$1" -alpn "$2" </dev/null >client.log 2>&1 || true
  echo "$1, $2: $(grep -a -o -m 1 -E 'alert no application protocol|unexpected eof|ALPN protocol: .*' client.log)"
}
expect "$(handshake tls1_3 http/1.1 && handshake tls1_2 h2 && handshake tls1_3 h2)" <<'END'
tls1_3, http/1.1: ALPN protocol: http/1.1
tls1_2, h2: alert no application protocol
tls1_3, h2: unexpected eof
END
