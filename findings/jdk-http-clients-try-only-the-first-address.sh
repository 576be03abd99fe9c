#!/usr/bin/env bash
# This script tests the two HTTP clients of JDK 17 with a host name that has two addresses. Only one has a server.
#
# Expected: if the first address refuses the connection, the client tries the second, as curl and Python do.
# Observed: HttpURLConnection and HttpClient both fail, although InetAddress returns both addresses. They succeed if the
# server's address comes first. The JDK puts IPv4 addresses first by default, so a host that has only IPv6 cannot reach
# a name that has both an A and an AAAA record.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
debian_packages 'openjdk-17-jre-headless=17.0.19*'

cat >Fetch.java <<'JAVA'
import com.sun.net.httpserver.HttpServer;
import java.net.*;
import java.net.http.*;
import java.util.concurrent.Callable;

public class Fetch {
    public static void main(String[] arguments) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        for (String host : new String[] {"first.test", "second.test"}) {
            URI uri = URI.create("http://" + host + ":" + server.getAddress().getPort() + "/");
            System.out.println(host + " has " + InetAddress.getAllByName(host).length + " addresses");
            print("HttpURLConnection", () -> ((HttpURLConnection) uri.toURL().openConnection()).getResponseCode());
            print("HttpClient", () -> HttpClient.newHttpClient()
                    .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding()).statusCode());
        }
        server.stop(0);
    }

    static void print(String client, Callable<Integer> request) throws Exception {
        try {
            System.out.println("  " + client + ": " + request.call());
        } catch (ConnectException e) {
            System.out.println("  " + client + ": ConnectException");
        }
    }
}
JAVA
javac --release 17 Fetch.java
printf '%s\n' '127.0.0.1 first.test' '127.0.0.2 first.test' '127.0.0.2 second.test' '127.0.0.1 second.test' >hosts
# The package's configuration files are links into /etc, where the package is not installed.
find root -lname '/etc/*' | while read -r link; do ln -sfn "$PWD/root$(readlink "$link")" "$link"; done

expect "$(root/usr/lib/jvm/java-17-*/bin/java -Djdk.net.hosts.file=hosts Fetch)" <<'END'
first.test has 2 addresses
  HttpURLConnection: 204
  HttpClient: 204
second.test has 2 addresses
  HttpURLConnection: ConnectException
  HttpClient: ConnectException
END
