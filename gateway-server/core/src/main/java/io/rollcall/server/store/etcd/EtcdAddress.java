package io.rollcall.server.store.etcd;

import io.rollcall.net.HostPort;
import io.rollcall.server.base.config.EtcdEndpoint;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The endpoints and credentials for connecting to etcd.
 *
 * @param members the client endpoints of the etcd members
 * @param ca the PEM file with the CA certificate that is used to verify the etcd members, or empty to connect without
 *     TLS
 * @param certificate the PEM file with this gateway's client certificate for etcd, or empty if there is none
 * @param key the PEM file with the client certificate's private key
 * @param login the file that contains {@code user:password}. This component is empty if etcd identifies the user by the
 *     client certificate, or if etcd does not require authentication.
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

    /** Returns the endpoints and credentials that the {@code etcd-*} settings specify. */
    public static EtcdAddress of(GatewayConfig config) {
        return new EtcdAddress(
                config.get(Setting.ETCD_ENDPOINTS).stream()
                        .map(EtcdEndpoint::address)
                        .toList(),
                config.get(Setting.ETCD_CA),
                config.get(Setting.ETCD_CERTIFICATE),
                config.get(Setting.ETCD_KEY_FILE),
                config.get(Setting.ETCD_LOGIN_FILE));
    }
}
