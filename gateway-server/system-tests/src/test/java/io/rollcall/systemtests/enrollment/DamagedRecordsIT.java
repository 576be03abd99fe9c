package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.EnrollmentClient.Reply;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.StatsCalls;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a gateway after records of some namespaces were damaged in its store (D3). */
@Tag("e2e")
class DamagedRecordsIT {
    private static final List<String> DAMAGED = List.of("bad-ca", "bad-ca-field", "bad-definition", "bad-revocation");

    private static final String TRANSIENT = "UNAVAILABLE STORE_UNAVAILABLE";

    @TempDir
    private Path dir;

    /** Damages one record. */
    private interface Damage {
        void apply(Kind kind, String key) throws Exception;
    }

    @Test
    void d3_onSqlite_aDamagedRecord_stopsOnlyItsNamespace_whichCanBeDeleted() throws Exception {
        damageAndDelete(GatewayBuilder.in(dir).options("--store", "sqlite"), (kind, key) -> {
            // Apart from the first kind of damage, the record is still valid JSON.
            String value = switch (key) {
                case "bad-definition" -> "'not JSON'";
                case "bad-ca" -> "replace(json, 'MII', 'XII')";
                case "bad-ca-field" -> "replace(json, 'signs_from', 'signs_frpm')";
                default -> "replace(json, '\"revocation\"', '\"revoked\"')";
            };
            try (Connection database = DriverManager.getConnection("jdbc:sqlite:" + dir.resolve("data/registry.db"));
                    Statement statement = database.createStatement()) {
                assertThat(statement.executeUpdate("UPDATE record SET json = " + value + " WHERE kind = '" + kind
                                + "' AND key = '" + key + "'"))
                        .isOne();
            }
        });
    }

    @Test
    @Tag("long")
    void d3_onEtcd_aDamagedRecord_stopsOnlyItsNamespace_whichCanBeDeleted() throws Exception {
        String prefix = "/" + UUID.randomUUID() + "/";
        GatewayBuilder builder = GatewayBuilder.in(dir).onEtcd().options("--etcd-prefix=" + prefix);
        damageAndDelete(
                builder, (kind, key) -> SharedEtcd.get().ctl("put", prefix + "c/" + kind + "/" + key, "no checksum"));
    }

    private static String refusal(EnrollingGateway gateway, Reply node) throws Exception {
        try (MemberChannel channel = node.connect(gateway.gateway())) {
            return StatsCalls.refusal(channel.channel());
        }
    }

    private void damageAndDelete(GatewayBuilder builder, Damage damage) throws Exception {
        Map<String, EnrollmentClient> nodes = new TreeMap<>();
        Map<String, Reply> enrolled = new TreeMap<>();
        Map<String, Ref> refs = new TreeMap<>();
        Reply revoked;
        DeletionAdmin admin;
        try (EnrollingGateway gateway = EnrollingGateway.start(builder)) {
            admin = DeletionAdmin.signIn(gateway.gateway());
            for (String name : Iterables.concat(DAMAGED, List.of("intact"))) {
                gateway.createNamespace(name, NamespaceSettings.NONE);
                refs.put(name, gateway.admin().managed(name).orElseThrow().ref());
                nodes.put(name, new EnrollmentClient(name));
                enrolled.put(name, nodes.get(name).enroll(gateway.gateway(), gateway.token(name, 1)));
                assertThat(enrolled.get(name).identity()).isEqualTo("node/1");
            }
            revoked = new EnrollmentClient("bad-revocation")
                    .enroll(gateway.gateway(), gateway.token("bad-revocation", 1));
            gateway.revoke("bad-revocation", IdentityName.node(2));
        }
        for (String name : List.of("bad-ca", "bad-ca-field", "bad-definition")) {
            damage.apply(Kind.NAMESPACE, name);
        }
        damage.apply(Kind.ENROLLED_IDENTITY, refs.get("bad-revocation").key("node/2"));

        try (EnrollingGateway gateway = EnrollingGateway.start(builder);
                MemberChannel intact =
                        nodes.get("intact").renew(gateway.gateway(), "node/1").connect(gateway.gateway());
                MemberChannel stolen = revoked.connect(gateway.gateway())) {
            admin = admin.at(gateway.gateway());
            assertThat(StatsCalls.refusal(intact.channel())).isEmpty();
            assertThat(StatsCalls.refusal(stolen.channel())).isEqualTo(TRANSIENT);
            assertThat(new AuditLines(gateway.gateway().dataDir()).awaitRefusalOf(revoked.certificate()))
                    .isEqualTo("NAMESPACE_DAMAGED");
            assertThat(admin.unserved())
                    .isEqualTo(DAMAGED.stream().map(name -> name + " damaged").toList());
            for (String name : DAMAGED) {
                gateway.gateway().awaitLogged(name + ": the namespace's stored data is damaged");
                assertThat(nodes.get(name).renew(gateway.gateway(), "node/1").message())
                        .contains("damaged");
                assertThat(refusal(gateway, enrolled.get(name))).as(name).isEqualTo(TRANSIENT);
                assertThat(ConsoleHttp.scrape(gateway.gateway()))
                        .contains("rollcall_health{health=\"unknown\",namespace=\"" + name + "\"} 1");

                admin.delete(name);
                // The gateway refuses the handshake, which has no reason in gRPC.
                assertThat(refusal(gateway, enrolled.get(name))).as(name).isEqualTo("UNAVAILABLE");
                gateway.createNamespace(name, NamespaceSettings.NONE);

                assertThat(new EnrollmentClient(name)
                                .enroll(gateway.gateway(), gateway.token(name, 1))
                                .identity())
                        .isEqualTo("node/1");
            }
        }
        try (InProcessGateway gateway = builder.start()) {
            assertThat(admin.at(gateway).unserved()).isEmpty();
        }
    }
}
