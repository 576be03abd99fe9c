package io.rollcall.net;

import java.math.BigInteger;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An IP network in CIDR notation, such as {@code 10.0.0.0/8} or {@code fd00::/8} (RFC 4632 §3.1, RFC 4291 §2.3), or a
 * single address.
 *
 * @param baseAddress any address in the network
 * @param bits the prefix length, at most 32 for IPv4 and 128 for IPv6
 */
public record Network(InetAddress baseAddress, int bits) {
    private static final Pattern PATTERN = Pattern.compile("(?<address>[^/]*)(/(?<bits>[0-9]{1,3}))?");
    private static final int CLIENT_PREFIX_BITS = 64;

    /**
     * Parses an IP address with an optional prefix length. Host names are not resolved.
     *
     * @throws BadAddressException if the text is not an IP address or a network
     */
    public static Network parse(String text) {
        String expected = "an IP address or a network, such as 10.0.0.0/8";
        Matcher parts = PATTERN.matcher(text);
        if (!parts.matches()) {
            throw new BadAddressException(text, expected);
        }
        String host = Host.canonical(parts.group("address"));
        if (!Host.isIpAddress(host)) {
            throw new BadAddressException(text, expected);
        }
        InetAddress address = InetAddress.ofLiteral(host);
        String bits = parts.group("bits");
        int maxBits = bitsOf(address);
        int prefixLength = bits == null ? maxBits : Integer.parseInt(bits);
        if (prefixLength > maxBits) {
            throw new BadAddressException(text, "a prefix length of at most " + maxBits + " bits");
        }
        return new Network(address, prefixLength);
    }

    /**
     * Returns the network whose addresses count as one client when per-client limits are applied. Each IPv4 address is
     * its own network. IPv6 addresses are grouped by /64 prefix, because one subscriber usually controls a whole /64
     * (RFC 6177 §2). The results for two addresses with the same prefix are equal.
     */
    public static Network ofClient(InetAddress address) {
        if (!(address instanceof Inet6Address)) {
            return new Network(address, bitsOf(address));
        }
        byte[] prefix = address.getAddress();
        Arrays.fill(prefix, CLIENT_PREFIX_BITS / Byte.SIZE, prefix.length, (byte) 0);
        try {
            return new Network(InetAddress.getByAddress(prefix), CLIENT_PREFIX_BITS);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an IPv6 address does not have 16 bytes", e);
        }
    }

    /** Returns whether the address is in this network. */
    public boolean contains(InetAddress address) {
        return bitsOf(address) == bitsOf(baseAddress) && prefixOf(address).equals(prefixOf(baseAddress));
    }

    private BigInteger prefixOf(InetAddress address) {
        return new BigInteger(1, address.getAddress()).shiftRight(bitsOf(address) - bits);
    }

    private static int bitsOf(InetAddress address) {
        return address.getAddress().length * Byte.SIZE;
    }

    @Override
    public String toString() {
        return Host.of(baseAddress) + "/" + bits;
    }
}
