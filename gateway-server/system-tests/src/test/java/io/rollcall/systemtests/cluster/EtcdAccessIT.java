package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the gateway against an etcd that requires a client certificate and has authentication enabled. */
class EtcdAccessIT {
    @Test
    void aGateway_authenticatesWithCertificateAndPassword_andNeedsOnlyItsKeyPrefix(@TempDir Path dir) throws Exception {
        DevCerts certs = DevCerts.in(dir.resolve("etcd-certs"));
        certs.issue(List.of(NodeRange.parse("etcd:1-1")));
        Path serverCerts = certs.dir().resolve("gateway");
        Path client = certs.namespace("etcd").nodeDirectory(1);
        EtcdProcess.Tls tls = new EtcdProcess.Tls(
                serverCerts.resolve("cert.pem"),
                serverCerts.resolve("key.pem"),
                serverCerts.resolve("ca.pem"),
                certs.dir().resolve("etcd/ca.pem"),
                client.resolve("cert.pem"),
                client.resolve("key.pem"));
        try (EtcdProcess etcd = EtcdProcess.start(Files.createDirectory(dir.resolve("etcd")), tls)) {
            List<String> options = new ArrayList<>(List.of(
                    GatewayPair.LONG_LEASE,
                    "--store",
                    "etcd",
                    "--etcd-endpoints",
                    etcd.endpoints(),
                    "--etcd-ca",
                    tls.ca().toString()));
            assertThatThrownBy(() -> InProcessGateway.start(dir.resolve("a"), options.toArray(String[]::new))
                            .close())
                    .as("starting a gateway without a client certificate for etcd")
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("etcd");
            options.addAll(List.of(
                    "--etcd-certificate",
                    tls.clientCertificate().toString(),
                    "--etcd-key",
                    tls.clientKey().toString()));

            etcd.ctl("user", "add", "root:test-password");
            etcd.ctl("user", "grant-role", "root", "root");
            etcd.ctl("user", "add", "rollcall:s3cret");
            etcd.ctl("role", "add", "rollcall");
            etcd.ctl("role", "grant-permission", "rollcall", "readwrite", "--prefix=true", "/rollcall/");
            etcd.ctl("user", "grant-role", "rollcall", "rollcall");
            etcd.ctl("auth", "enable");
            Path login = dir.resolve("login");
            Files.writeString(login, "rollcall:s3cret\n");
            options.addAll(List.of("--etcd-login", login.toString()));
            try (InProcessGateway gateway = InProcessGateway.start(dir.resolve("a"), options.toArray(String[]::new));
                    MemberChannel channel = node(gateway, 1)) {
                assertThat(register(channel, 1, 11).getStatus()).isEqualTo("registered");
            }

            // Without a password, etcd uses the certificate's common name as the user name.
            etcd.ctl("--user=root:test-password", "user", "add", "node-1", "--no-password");
            etcd.ctl("--user=root:test-password", "user", "grant-role", "node-1", "rollcall");
            List<String> withoutLogin = options.subList(0, options.size() - 2);
            try (InProcessGateway gateway =
                            InProcessGateway.start(dir.resolve("a"), withoutLogin.toArray(String[]::new));
                    MemberChannel channel = node(gateway, 1)) {
                assertThat(register(channel, 1, 12).getStatus()).isEqualTo("registered");
            }
        }
    }
}
