package io.rollcall.server.base.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The ports at which other machines reach a gateway behind NAT. A port is empty if it is not translated.
 *
 * @param node the port that is forwarded to {@link Setting#PORT}
 * @param peer the port that is forwarded to {@link Setting#PEER_PORT}
 */
public record AdvertisedPorts(Optional<Integer> node, Optional<Integer> peer) {
    private static final Pattern ENTRY = Pattern.compile("(?<name>node|peer)=(?<port>[1-9][0-9]{0,4})");
    private static final int MAX_PORT = 65535;

    /**
     * Parses entries of the form {@code node=PORT} and {@code peer=PORT}.
     *
     * @throws IllegalArgumentException if an entry is invalid, or if two entries have the same name or port number
     */
    static AdvertisedPorts parse(List<String> entries) {
        Map<String, Integer> ports = new HashMap<>();
        for (String entry : entries) {
            Matcher parts = ENTRY.matcher(entry);
            int port = parts.matches() ? Integer.parseInt(parts.group("port")) : 0;
            if (port == 0
                    || port > MAX_PORT
                    || ports.containsValue(port)
                    || ports.put(parts.group("name"), port) != null) {
                throw new IllegalArgumentException(
                        "expected node=PORT, peer=PORT or both, separated by a comma, with different ports from 1 to "
                                + MAX_PORT);
            }
        }
        return new AdvertisedPorts(Optional.ofNullable(ports.get("node")), Optional.ofNullable(ports.get("peer")));
    }
}
