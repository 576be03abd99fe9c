package io.rollcall.server.store.etcd;

import io.rollcall.net.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * How to reach etcd.
 *
 * @param members where its members serve clients
 * @param ca the file with the CA of their certificates, PEM; empty: without TLS
 * @param certificate the file with this gateway's certificate for etcd, PEM; empty: it has none
 * @param key the file with its private key, PEM (PKCS#8)
 * @param login the file with {@code user:password}; empty: the certificate's name is the user, or there are no users
 */
public record EtcdAddress(
        List<HostPort> members,
        Optional<Path> ca,
        Optional<Path> certificate,
        Optional<Path> key,
        Optional<Path> login) {
    public EtcdAddress {
        members = List.copyOf(members);
    }
}
