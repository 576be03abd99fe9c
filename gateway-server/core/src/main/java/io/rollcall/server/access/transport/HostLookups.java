package io.rollcall.server.access.transport;

import com.github.benmanes.caffeine.cache.Caffeine;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the host names of etcd members and other gateways, and logs failed lookups. The gateway retries a connection
 * several times per second, so logging every failure would flood the log. This class logs one line when the lookups of
 * a name start to fail, and another when they succeed again. Thread-safe.
 */
public final class HostLookups {
    private static final Logger log = LoggerFactory.getLogger(HostLookups.class);
    private static final int MAX_FAILING_HOSTS = 1_000;

    /**
     * The hosts whose last lookup failed. The set is static, so that a failure is not logged again each time that a new
     * gRPC channel is created for the same host.
     */
    private static final Set<String> FAILING = Collections.newSetFromMap(Caffeine.newBuilder()
            .maximumSize(MAX_FAILING_HOSTS)
            .executor(Runnable::run)
            .<String, Boolean>build()
            .asMap());

    private HostLookups() {}

    /** Returns all addresses of a host. Blocks during the lookup. */
    public static List<InetAddress> resolve(String host) throws UnknownHostException {
        return resolve(host, InetAddress::getAllByName);
    }

    interface Dns {
        InetAddress[] lookUp(String host) throws UnknownHostException;
    }

    static List<InetAddress> resolve(String host, Dns dns) throws UnknownHostException {
        try {
            List<InetAddress> addresses = List.of(dns.lookUp(host));
            if (FAILING.remove(host)) {
                log.info("the host name {} can be resolved again", host);
            }
            return addresses;
        } catch (UnknownHostException e) {
            if (FAILING.add(host)) {
                log.warn("cannot resolve the host name {} ({}); retrying", host, e.getMessage());
            }
            throw e;
        }
    }
}
