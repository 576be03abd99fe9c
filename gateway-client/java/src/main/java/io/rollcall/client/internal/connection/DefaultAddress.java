package io.rollcall.client.internal.connection;

import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.net.LocalMachine;
import io.rollcall.net.Route;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Chooses the IP address that a node advertises by default, which is the source address of its route to the gateway.
 *
 * <p>Many systems map their own host name to a loopback address. On the gateway's host, that route therefore has a
 * loopback address, although other machines reach the gateway by the same name. The node then takes the address of the
 * default route. Methods block for DNS lookups, and send no other packet. Thread-safe.
 */
public final class DefaultAddress {
    /**
     * Addresses that are reserved for documentation (RFC 5737, RFC 3849), so that normally only the default route
     * covers them. They are used only to look up that route.
     */
    private static final List<HostPort> ELSEWHERE =
            List.of(new HostPort("203.0.113.1", 9), new HostPort("2001:db8::1", 9));

    /** The address to which Debian maps the machine's own names (Debian Reference §5.1.1). */
    private static final String DEBIAN_OWN_ADDRESS = "127.0.1.1";

    private final Supplier<Optional<String>> machineName;
    private final Function<HostPort, List<InetAddress>> resolver;
    private final Function<InetAddress, Optional<InetAddress>> sourceAddress;

    public DefaultAddress() {
        this(LocalMachine::name, Target::lookUp, Route::sourceAddress);
    }

    DefaultAddress(
            Supplier<Optional<String>> machineName,
            Function<HostPort, List<InetAddress>> resolver,
            Function<InetAddress, Optional<InetAddress>> sourceAddress) {
        this.machineName = machineName;
        this.resolver = resolver;
        this.sourceAddress = sourceAddress;
    }

    /** Returns the address to advertise, or empty if no gateway can be resolved and routed to. */
    public Optional<InetAddress> choose(List<Route> gateways) {
        List<InetAddress> sources = new ArrayList<>();
        boolean isOwnName = false;
        for (Route route : gateways) {
            List<InetAddress> destinations = resolver.apply(route.firstHop());
            sources.addAll(sourcesFor(destinations));
            isOwnName |= usesOwnName(route, destinations);
        }
        Optional<InetAddress> best = sources.stream()
                .min(Comparator.comparing(InetAddress::isLinkLocalAddress)
                        .thenComparing(InetAddress::isLoopbackAddress));
        return isOwnName && best.filter(DefaultAddress::isExternal).isEmpty()
                ? ofDefaultRoute().or(() -> best)
                : best;
    }

    /** Returns whether the route leads directly to this machine's own name, which resolves only to loopback. */
    private boolean usesOwnName(Route route, List<InetAddress> destinations) {
        String name = route.server().host();
        // Host.isLoopback covers both "localhost" and the loopback addresses. Whoever configures one of these has asked
        // for loopback.
        if (route.proxy().isPresent()
                || Host.isLoopback(name)
                || destinations.isEmpty()
                || !destinations.stream().allMatch(InetAddress::isLoopbackAddress)) {
            return false;
        }
        return destinations.stream().map(Host::of).anyMatch(DEBIAN_OWN_ADDRESS::equals)
                || machineName
                        .get()
                        .filter(own -> firstLabel(own).equalsIgnoreCase(firstLabel(name)))
                        .isPresent();
    }

    /** Either of two names for one machine may lack the domain. */
    private static String firstLabel(String name) {
        return name.split("\\.", 2)[0];
    }

    private Optional<InetAddress> ofDefaultRoute() {
        return ELSEWHERE.stream()
                .flatMap(destination -> sourcesFor(resolver.apply(destination)).stream())
                .filter(DefaultAddress::isExternal)
                .findFirst();
    }

    private List<InetAddress> sourcesFor(List<InetAddress> destinations) {
        return destinations.stream()
                .flatMap(destination -> sourceAddress.apply(destination).stream())
                .toList();
    }

    private static boolean isExternal(InetAddress address) {
        return !address.isLoopbackAddress() && !address.isLinkLocalAddress();
    }
}
