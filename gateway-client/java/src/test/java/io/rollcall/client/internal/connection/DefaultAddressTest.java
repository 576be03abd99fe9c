package io.rollcall.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.SharedCases;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.net.Route;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;

class DefaultAddressTest {
    @ParameterizedTest
    @SharedCases("default-addresses")
    void onlyTheMachinesOwnName_selectsTheDefaultRoute(
            String gateways, String resolved, String proxy, String routes, String expected) {
        DefaultAddress address = new DefaultAddress(
                () -> Optional.of("gw"),
                hop -> addresses(
                        Host.isIpAddress(hop.host()) ? hop.host() : hop.host().equals("far") ? "10.9.0.1" : resolved),
                destination -> source(destination, routes));
        List<Route> targets = words(gateways)
                .map(name -> new Route(
                        new HostPort(name, 8090),
                        words(proxy).map(host -> new HostPort(host, 3128)).findFirst()))
                .toList();

        assertThat(address.choose(targets).map(Host::of)).contains(expected);
    }

    private static Optional<InetAddress> source(InetAddress destination, String defaultRoutes) {
        String sources = destination.isLoopbackAddress()
                ? "127.0.0.1 ::1"
                : Host.of(destination).equals("10.9.0.1") ? "10.9.0.2" : defaultRoutes;
        return addresses(sources).stream()
                .filter(source -> source.getAddress().length == destination.getAddress().length)
                .findFirst();
    }

    private static List<InetAddress> addresses(String literals) {
        return words(literals)
                .flatMap(ip -> Target.lookUp(new HostPort(ip, 1)).stream())
                .toList();
    }

    private static Stream<String> words(String text) {
        return text.equals("none") ? Stream.empty() : Stream.of(text.split(" "));
    }
}
