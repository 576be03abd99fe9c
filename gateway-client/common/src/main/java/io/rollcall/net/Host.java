package io.rollcall.net;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts hosts to a canonical form, which has no port and no brackets.
 *
 * <pre>
 *   Input               Canonical form
 *   node-7.example      unchanged; names are not resolved
 *   10.0.0.7            unchanged
 *   [FD00:0:0::7]       fd00::7, the recommended form (RFC 5952 §4)
 *   ::ffff:10.0.0.7     10.0.0.7, the mapped IPv4 address (RFC 4291 §2.5.5.2)
 *   fe80::1%eth0        unchanged; only a link-local address may have a zone (RFC 4007 §6)
 * </pre>
 */
public final class Host {
    private static final String EXPECTED = "an IP address or a host name";

    /**
     * Matches a valid host name. The pattern allows no characters that have a special meaning in a shell, in HTML or in
     * a log file.
     */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,252}");

    private static final Pattern IPV6 =
            Pattern.compile("(?<address>[0-9A-Fa-f:][0-9A-Fa-f:.]{1,44})(%(?<zone>[A-Za-z0-9._-]{1,32}))?");

    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");

    /** Matches text whose last label is a number, which resolvers treat as an IPv4 address (RFC 3696 §2). */
    private static final Pattern NUMERIC = Pattern.compile("(.*\\.)?(\\d+|0[xX]\\p{XDigit}+)\\.?");

    /** Matches a name whose labels have a valid length (RFC 1035 §2.3.4). */
    private static final Pattern LABELS = Pattern.compile("[^.]{1,63}(\\.[^.]{1,63})*\\.?");

    /** Matches the canonical forms of 0.0.0.0/8, ::, multicast addresses and the broadcast address (RFC 6890). */
    private static final Pattern NO_SINGLE_HOST =
            Pattern.compile("(0|22[4-9]|23\\d)(\\.\\d+){3}|255(\\.255){3}|::|ff\\p{XDigit}{2}:.*");

    /** Matches the canonical forms of 169.254.0.0/16 and fe80::/10 (RFC 3927, RFC 4291 §2.5.6). */
    private static final Pattern LINK_LOCAL = Pattern.compile("169\\.254(\\.\\d+){2}|fe[89ab]\\p{XDigit}:.*");

    /** Matches the canonical forms of 127.0.0.0/8 and ::1, and the names for them (RFC 6761 §6.3). */
    private static final Pattern LOOPBACK =
            Pattern.compile("(?i)127(\\.\\d+){3}|::1|(.*\\.)?localhost(\\.localdomain)?\\.?");

    private static final int GROUPS = 8;

    private Host() {}

    /**
     * Returns the canonical form of a host name, an IPv4 address, or an IPv6 address with or without brackets.
     *
     * @throws BadAddressException if the text is none of these
     */
    public static String canonical(String text) {
        boolean bracketed = text.startsWith("[") && text.endsWith("]");
        String host = bracketed ? text.substring(1, text.length() - 1) : text;
        if (host.indexOf(':') >= 0) {
            return ipv6(host, text);
        }
        if (bracketed || !NAME.matcher(host).matches()) {
            throw new BadAddressException(text, EXPECTED);
        }
        return host;
    }

    /**
     * Like {@link #canonical}, but also refuses a host to which nobody can connect, such as {@code 0.0.0.0} or
     * {@code 10.0.0.256}. Loopback addresses are accepted, because a whole cluster may run on one machine.
     *
     * @throws BadAddressException if the text is invalid, or nobody can connect to the host
     */
    public static String connectable(String text) {
        String host = canonical(text);
        if (host.indexOf(':') < 0 && !isIpAddress(host)) {
            if (NUMERIC.matcher(host).matches()) {
                throw new BadAddressException(
                        text, "an IPv4 address of four numbers from 0 to 255, without leading zeros");
            }
            if (!LABELS.matcher(host).matches()) {
                throw new BadAddressException(text, "a host name with 1 to 63 characters between dots");
            }
        } else if (NO_SINGLE_HOST.matcher(host).matches()) {
            throw new BadAddressException(
                    text, "an address that other hosts can connect to, not a wildcard, multicast or broadcast address");
        }
        return host;
    }

    /**
     * Like {@link #connectable}, but also refuses a link-local address, which has no meaning beyond one network link.
     *
     * @throws BadAddressException if the text is invalid, if nobody can connect to the host, or if the host is a
     *     link-local address
     */
    public static String advertisable(String text) {
        String host = connectable(text);
        if (LINK_LOCAL.matcher(host).matches()) {
            throw new BadAddressException(text, "an address that other hosts can connect to, not a link-local address");
        }
        return host;
    }

    /** Returns whether {@code canonical}, a host in canonical form, means the local machine. Resolves no name. */
    public static boolean isLoopback(String canonical) {
        return LOOPBACK.matcher(canonical).matches();
    }

    /**
     * Returns whether {@code canonical}, a host in canonical form, is a wildcard address. A server that listens on such
     * an address accepts connections on all network interfaces.
     */
    public static boolean isWildcard(String canonical) {
        return canonical.equals("0.0.0.0") || canonical.equals("::");
    }

    /**
     * Returns whether {@code canonical}, a host in canonical form, is an IP address and therefore needs no DNS lookup.
     * Returns false for an IPv6 address with a zone, such as {@code fe80::1%eth0}, because the zone names a network
     * interface on one particular machine.
     */
    public static boolean isIpAddress(String canonical) {
        return canonical.indexOf(':') < 0 ? IPV4.matcher(canonical).matches() : canonical.indexOf('%') < 0;
    }

    /**
     * Returns whether {@link URI} accepts {@code canonical}, a host in canonical form. URI follows RFC 2396, which is
     * stricter than DNS (RFC 2181 §11), so it refuses valid DNS names such as {@code etcd_1}. gRPC's own resolver uses
     * URI, and refuses the same names.
     */
    public static boolean isUriHost(String canonical) {
        return canonical.contains(":") || URI.create("//" + canonical).getHost() != null;
    }

    private static String ipv6(String host, String text) {
        Matcher parts = IPV6.matcher(host);
        if (!parts.matches()) {
            throw new BadAddressException(text, EXPECTED);
        }
        InetAddress address;
        try {
            address = InetAddress.ofLiteral(parts.group("address"));
        } catch (IllegalArgumentException e) {
            throw new BadAddressException(text, EXPECTED, e);
        }
        String zone = parts.group("zone");
        if (zone == null) {
            return of(address);
        }
        if (!address.isLinkLocalAddress()) {
            throw new BadAddressException(text, "no IPv6 zone; only link-local addresses may have a zone");
        }
        return of(address) + "%" + zone;
    }

    /**
     * Returns the canonical form of an address. If an IPv6 address has a zone, such as {@code %eth0}, the zone is kept.
     */
    public static String of(InetAddress address) {
        String text = address.getHostAddress();
        if (!(address instanceof Inet6Address)) {
            return text;
        }
        int zone = text.indexOf('%');
        return zone < 0 ? shorten(text) : shorten(text.substring(0, zone)) + text.substring(zone);
    }

    /**
     * Replaces the longest run of two or more zero groups with "::", or the first of several such runs (RFC 5952 §4.2).
     * The JDK has already formatted the groups in lowercase and without leading zeros.
     */
    private static String shorten(String ipv6) {
        List<String> groups = List.of(ipv6.split(":"));
        for (int length = GROUPS; length >= 2; length--) {
            int begin = Collections.indexOfSubList(groups, Collections.nCopies(length, "0"));
            if (begin >= 0) {
                return String.join(":", groups.subList(0, begin)) + "::"
                        + String.join(":", groups.subList(begin + length, GROUPS));
            }
        }
        return ipv6;
    }
}
