package io.rollcall.server.base.config;

import static com.google.common.base.Preconditions.checkArgument;

import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The client endpoint of an etcd member, in one of the forms that {@code etcdctl --endpoints} accepts.
 *
 * @param scheme {@code http://}, {@code https://} or an empty string. The setting {@code etcd-ca} determines whether
 *     TLS is used, and the scheme must agree with it.
 */
public record EtcdEndpoint(String scheme, HostPort address) {
    private static final int DEFAULT_PORT = 2379;
    private static final Pattern FORM = Pattern.compile("(?i)(?<scheme>https?://|)(?<address>[^/@]*)/?");

    /** @throws IllegalArgumentException if the text is invalid */
    static EtcdEndpoint parse(String text) {
        Matcher parts = FORM.matcher(text);
        checkArgument(
                parts.matches(), "expected host:port, http://host:port or https://host:port, separated by commas");
        HostPort address = HostPort.parse(parts.group("address"), DEFAULT_PORT);
        // A wildcard address is normally refused as a destination. Allow 0.0.0.0, because many etcd examples use it,
        // and it reaches an etcd on the same machine.
        String host = address.host().equals("0.0.0.0") ? address.host() : Host.connectable(address.host());
        return new EtcdEndpoint(parts.group("scheme").toLowerCase(Locale.ROOT), new HostPort(host, address.port()));
    }

    @Override
    public String toString() {
        return scheme + address;
    }
}
