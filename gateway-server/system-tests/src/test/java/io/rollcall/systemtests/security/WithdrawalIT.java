package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.Member;
import io.rollcall.systemtests.harness.Calling;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.LongLivedClient.Ending;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.TargetsClient;
import io.rollcall.systemtests.harness.Tenancy;
import io.rollcall.systemtests.harness.TlsClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * I2: what is withdrawn stops working within 5 s of being written: on new, resumed and open connections and streams.
 * Only the tests tagged {@code long} assert the time, because it depends on the machine.
 */
@Timeout(180)
class WithdrawalIT {
    private static final Duration PROMISED = Duration.ofSeconds(5);
    private static final String WITHDRAWN = "UNAUTHENTICATED CREDENTIAL_WITHDRAWN";

    @TempDir
    private Path dir;

    /** What is taken from alpha's node 1. */
    enum Taken {
        CA_OUT_OF_THE_BUNDLE {
            @Override
            void from(Tenancy files) throws Exception {
                Tenancy.write(files.bundle, Tenancy.newAuthority().credential().certificatePem());
            }
        },
        CERTIFICATE_ON_THE_CRL {
            @Override
            void from(Tenancy files) throws Exception {
                Tenancy.write(
                        files.crl,
                        files.alpha
                                .issuer()
                                .revocationList(files.alpha.node(1).credential().certificate()));
            }
        },
        KEY_OUT_OF_THE_JWKS {
            @Override
            void from(Tenancy files) throws Exception {
                Tenancy.write(files.jwks, Tenancy.EMPTY_KEY_SET);
            }
        },
        ALL_KEYS_BUT_ONES_OF_OTHER_KINDS {
            @Override
            void from(Tenancy files) throws Exception {
                Tenancy.write(files.jwks, Tenancy.keySet(Tenancy.OTHER_KINDS));
            }
        },
        NAMESPACE_GONE {
            @Override
            void from(Tenancy files) throws Exception {
                Tenancy.write(files.yaml, files.withoutAlpha());
            }
        };

        abstract void from(Tenancy files) throws Exception;
    }

    @ParameterizedTest
    @EnumSource
    void i2_whatIsWithdrawn_stopsWorkingEverywhere_andNobodyElseNotices(Taken taken) throws Exception {
        var unused = revoke(taken);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Tag("alone")
    void i2_whatIsWithdrawn_stopsWorkingWithinFiveSeconds(Taken taken) throws Exception {
        assertThat(revoke(taken)).isLessThanOrEqualTo(PROMISED);
    }

    /** Checks a revocation, and returns the time from the change of the file until its last effect. */
    private Duration revoke(Taken taken) throws Exception {
        Tenancy files = new Tenancy(dir);
        try (InProcessGateway gateway =
                        files.gateway(dir).options("--sd-port", "0").start();
                LongLivedClient victim = new LongLivedClient(gateway, files.alpha.node(1), 1);
                LongLivedClient sibling = new LongLivedClient(gateway, files.alpha.node(2), 2);
                LongLivedClient foreign = new LongLivedClient(gateway, files.beta.node(1), 1)) {
            Map<String, TlsClient> clients = new LinkedHashMap<>();
            for (String protocol : List.of("-tls1_2", "-tls1_3")) {
                TlsClient client = new TlsClient(gateway.port(), protocol);
                clients.put(protocol, client);
                assertThat(client.connect(files.alpha.nodeDirectory(1), session(protocol)))
                        .contains("New, TLSv1")
                        .doesNotContain("alert");
            }

            TargetsClient scraper = new TargetsClient(gateway, files.alpha.node(1));
            assertThat(scraper.isRefused()).isFalse();

            taken.from(files);
            long written = System.nanoTime();
            String refused = await().until(victim::callRefused, how -> !how.isEmpty());
            // The connection is closed at once, so the call may have met a new handshake.
            assertThat(refused).isIn(WITHDRAWN, "UNAVAILABLE", "UNAUTHENTICATED TOKEN_FOREIGN");

            boolean isCertificate =
                    taken != Taken.KEY_OUT_OF_THE_JWKS && taken != Taken.ALL_KEYS_BUT_ONES_OF_OTHER_KINDS;
            List<CompletableFuture<Ending>> due = isCertificate ? victim.endings() : victim.streamEndings();
            await().until(scraper::isRefused);
            long last = System.nanoTime();
            for (CompletableFuture<Ending> ending : due) {
                Ending how = ending.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                assertThat(how.reason()).isIn(WITHDRAWN, "closed");
                last = Math.max(last, how.atNanos());
            }
            assertThat(newConnection(gateway, files.alpha.node(1))).isNotEmpty();
            for (Map.Entry<String, TlsClient> client : clients.entrySet()) {
                Path session = session(client.getKey());
                assertThat(client.getValue().resume(session))
                        .doesNotContain("Reused,")
                        .contains("alert");
                if (isCertificate) {
                    assertThat(client.getValue().connect(files.alpha.nodeDirectory(1), session))
                            .contains("alert");
                }
            }
            assertThat(victim.callRefused()).as("it stays so").isNotEmpty();
            if (taken == Taken.ALL_KEYS_BUT_ONES_OF_OTHER_KINDS) {
                await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway))
                        .contains("rollcall_alarm{matter=\"key_set\",namespace=\"alpha\"} 1.0"));
                await().untilAsserted(() -> assertThat(gateway.log()).anySatisfy(line -> assertThat(line)
                        .contains(" WARN ", "alpha: no key of its key set can be used", "kty 'AKP'")));
            }
            foreign.assertUndisturbed();
            if (taken == Taken.CERTIFICATE_ON_THE_CRL) {
                sibling.assertUndisturbed();
            }
            return Duration.ofNanos(last - written);
        }
    }

    private Path session(String protocol) {
        return dir.resolve("session" + protocol);
    }

    private static String newConnection(InProcessGateway gateway, Member member) throws Exception {
        try (MemberChannel channel = new MemberChannel(gateway, member.credential(), member.token())) {
            return Calling.refusal(channel.channel());
        }
    }

    @Test
    @Tag("etcd") // the others are about files and connections alone
    void aNamespaceThatComesBack_hasItsNodesAgain_andTheirFullTime() throws Exception {
        Tenancy files = new Tenancy(dir);
        String both = Files.readString(files.yaml);
        String[] times = {"--heartbeat-interval", "1s", "--suspect-after", "10s", "--node-timeout", "10s"};
        try (InProcessGateway gateway = files.gateway(dir).options(times).start()) {
            gateway.clock().freeze();
            try (LongLivedClient node = new LongLivedClient(gateway, files.alpha.node(3), 3)) {
                gateway.elapse(Duration.ofSeconds(5));
                reconfigure(gateway, files, files.withoutAlpha());
                for (CompletableFuture<Ending> ending : node.streamEndings()) {
                    assertThat(ending.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                                    .reason())
                            .isEqualTo(WITHDRAWN);
                }
            }
            gateway.elapse(Duration.ofSeconds(11));

            reconfigure(gateway, files, both);
            await().until(() -> newConnection(gateway, files.alpha.operator()).isEmpty());
            gateway.elapse(Duration.ofSeconds(9));

            try (MemberChannel operator = new MemberChannel(gateway, files.alpha.operator())) {
                assertThat(Calling.activeNodes(operator.channel())).isEqualTo(1);
                // The lease is running again. On etcd, the owner adds the cluster lease and its grace period (T2).
                await().until(() -> {
                    gateway.elapse(Duration.ofSeconds(2));
                    return Calling.activeNodes(operator.channel()) == 0;
                });
            }
        }
    }

    private static void reconfigure(InProcessGateway gateway, Tenancy files, String yaml) throws Exception {
        int before = gateway.log().size();
        Tenancy.write(files.yaml, yaml);
        gateway.hangUp();
        await().until(() -> gateway.log().stream()
                .skip(before)
                .anyMatch(line -> line.contains("the changed configuration file is in force")));
    }

    @Test
    void i2_twoWithdrawalsAtOnce_reachEverybody() throws Exception {
        var unused = revokeTwice();
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void i2_twoWithdrawalsAtOnce_reachEverybodyWithinFiveSeconds() throws Exception {
        assertThat(revokeTwice()).isLessThanOrEqualTo(PROMISED);
    }

    /** Returns the time from the change of the files until the last stream closed. */
    private Duration revokeTwice() throws Exception {
        Tenancy files = new Tenancy(dir);
        try (InProcessGateway gateway = files.gateway(dir).start()) {
            List<LongLivedClient> all = new ArrayList<>();
            try {
                for (int node = 1; node <= 5; node++) {
                    all.add(new LongLivedClient(gateway, files.alpha.node(node), node));
                }
                Taken.CERTIFICATE_ON_THE_CRL.from(files);
                Tenancy.write(files.jwks, Tenancy.EMPTY_KEY_SET);
                long written = System.nanoTime();
                long last = written;
                for (LongLivedClient client : all) {
                    for (CompletableFuture<Ending> ending : client.streamEndings()) {
                        last = Math.max(
                                last,
                                ending.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                                        .atNanos());
                    }
                }
                return Duration.ofNanos(last - written);
            } finally {
                for (LongLivedClient client : all) {
                    client.close();
                }
            }
        }
    }
}
