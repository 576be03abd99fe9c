package io.rollcall.server.tenant.deletion;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeQuotas;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.RegisterNode;
import io.rollcall.server.registry.RemoveNode;
import io.rollcall.server.registry.ResetBootstrap;
import io.rollcall.server.registry.Restored.RefusedNode;
import io.rollcall.server.registry.SynchronousNamespace;
import io.rollcall.server.registry.UpdateRestored;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.tenant.deletion.IdleRule.Certificate;
import io.rollcall.server.tenant.deletion.IdleRule.Elapsed;
import io.rollcall.server.tenant.deletion.IdleRule.Observation;
import io.rollcall.server.tenant.deletion.IdleRule.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs sequences of events through the registry's commands, and checks the verdict. The idle time is 60 minutes, and
 * certificates last for 180 minutes.
 */
@Tag("e2e")
class IdleRuleTest {
    private final SynchronousNamespace alpha = new SynchronousNamespace();
    private final Map<Integer, Certificate> certificates = new HashMap<>();
    private final Map<Integer, Long> sessions = new HashMap<>();
    private Instant now = Instant.EPOCH;
    private Elapsed elapsed = Elapsed.ZERO;
    private boolean isCurrent = true;
    private long idleRestarts;
    private Observation last = observation();

    /** The step "wait N" lets N minutes pass. The gateway observes the namespace only during a wait, and at the end. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            wait 59                                                  | WAITING
            wait 60                                                  | DELETE
            wait 59, issue 1, wait 59                                | WAITING
            issue 1, wait 60                                         | DELETE
            issue 1, wait 59, issue 1, wait 59                       | WAITING
            issue 1, wait 59, revoke 1, wait 1                       | DELETE
            join 1, wait 999                                         | IN_USE
            join 1, suspect 1, wait 999                              | IN_USE
            service 1, wait 999                                      | IN_USE
            join 1, wait 99, stop 1, wait 59                         | WAITING
            join 1, wait 99, stop 1, wait 60                         | DELETE
            issue 1, wait 59, join 1, stop 1, wait 59                | WAITING
            join 1, crash 1, wait 60                                 | DELETE
            join 1, crash 1, wait 59, forget 1, wait 1               | DELETE
            join 1, expire 1, wait 180                               | SILENT
            join 1, expire 1, wait 181                               | DELETE
            service 1, expire 1, wait 180                            | SILENT
            join 1, expire 1, forget 1, wait 180                     | SILENT
            join 1, expire 1, reset 1, wait 180                      | SILENT
            join 1, expire 1, wait 99, issue 1, wait 180             | SILENT
            join 1, wait 170, expire 1, wait 179                     | SILENT
            join 1, wait 170, expire 1, wait 180                     | DELETE
            join 1, step 999, expire 1, wait 179                     | SILENT
            join 1, step 999, expire 1, wait 180                     | DELETE
            join 1, expire 1, wait 60, step 999, wait 119            | SILENT
            service 1, step 999, expire 1, forget 1, wait 179        | SILENT
            join 1, step 999, stop 1, wait 60                        | DELETE
            join 1, join 2, expire 1, wait 99, expire 2, wait 179    | SILENT
            join 1, join 2, expire 1, wait 200, stop 2, wait 60      | DELETE
            join 1, expire 1, wait 99, join 1, expire 1, wait 179    | SILENT
            join 1, expire 1, wait 99, takeover 7, wait 179          | SILENT
            join 1, expire 1, pause 999, wait 179                    | SILENT
            join 1, join 2, expire 1, stop 2, wait 180               | SILENT
            join 1, expire 1, wait 99, join 2, stop 2, wait 82       | DELETE
            join 1, expire 1, join 1, stop 1, wait 60                | DELETE
            join 1, expire 1, revoke 1, wait 60                      | DELETE
            disk 1, stop 1, wait 999                                 | EXPECTS_MEMBERS
            disk 1, crash 1, forget 1, wait 999                      | EXPECTS_MEMBERS
            disk 1, expire 1, forget 1, wait 999                     | EXPECTS_MEMBERS
            disk 1, reset 1, stop 1, wait 999                        | EXPECTS_MEMBERS
            disk 1, disk 2, stop 1, retire 2, wait 999               | EXPECTS_MEMBERS
            disk 1, retire 1, wait 60                                | DELETE
            disk 1, stop 1, wait 999, revoke 1, wait 59              | WAITING
            disk 1, stop 1, wait 999, revoke 1, wait 60              | DELETE
            disk 1, stop 1, wait 999, reset 1, wait 59               | WAITING
            disk 1, stop 1, wait 999, reset 1, wait 60               | DELETE
            wait 59, takeover 7, wait 59                             | WAITING
            wait 59, takeover 7, wait 60                             | DELETE
            wait 59, current 0, wait 999                             | UNKNOWN
            wait 59, current 0, wait 0, current 1, wait 59           | WAITING
            wait 59, current 0, wait 0, current 1, wait 60           | DELETE
            wait 59, pause 1, wait 59                                | WAITING
            step 999                                                 | WAITING
            wait 59, restart 1, wait 59                              | WAITING
            wait 59, restart 1, wait 60                              | DELETE
            refuse 1, wait 999                                       | REFUSES_NODES
            refuse 1, wait 999, reset 1, wait 60                     | DELETE
            """)
    void e7_aNamespaceIsDeletedOnlyWhenNothingCanStillUseIt(String history, Verdict expected) {
        for (String step : history.split(", ", -1)) {
            String[] words = step.split(" ", -1);
            play(words[0], Integer.parseInt(words[1]));
        }
        observeAfter(Duration.ZERO);

        assertThat(IdleRule.decide(last, elapsed, Duration.ofHours(1))).isEqualTo(expected);
    }

    private void play(String action, int number) {
        switch (action) {
            case "issue" -> certificates.put(number, certificate(number));
            case "join" -> register(number, NodeRole.MEMBER, false);
            case "disk" -> register(number, NodeRole.MEMBER, true);
            case "service" -> register(number, NodeRole.INELIGIBLE, false);
            case "stop" -> remove(number, RemoveNode.Kind.STOP);
            case "retire" -> remove(number, RemoveNode.Kind.RETIREMENT);
            case "crash" -> remove(number, RemoveNode.Kind.FAILURE);
            case "revoke" -> {
                certificates.remove(number);
                remove(number, RemoveNode.Kind.REVOCATION);
            }
            case "suspect" -> alpha.suspect(number);
            case "expire" -> alpha.expire(number);
            case "forget" -> alpha.forget(number);
            case "reset" -> alpha.decide(new ResetBootstrap(true, 0, "", now));
            case "takeover" -> alpha.startBranch(number);
            case "restart" -> idleRestarts += number;
            case "refuse" -> {
                alpha.restore(alpha.state());
                alpha.decide(new UpdateRestored(List.of(new RefusedNode(NodeId.of(number), "")), List.of(), true, now));
            }
            case "current" -> isCurrent = number == 1;
            case "step" -> now = now.plus(Duration.ofMinutes(number));
            case "pause" -> observeAfter(Duration.ofMinutes(number));
            case "wait" -> {
                observeAfter(Duration.ZERO);
                for (long i = Duration.ofMinutes(number).dividedBy(IdleRule.MAX_GAP); i > 0; i--) {
                    observeAfter(IdleRule.MAX_GAP);
                }
            }
            default -> throw new AssertionError(action);
        }
    }

    private Certificate certificate(int node) {
        Duration lifetime = Duration.ofHours(3);
        return new Certificate(IdentityName.node(node), now, now.plus(lifetime), lifetime);
    }

    private void register(int node, NodeRole role, boolean hasDisk) {
        certificates.computeIfAbsent(node, this::certificate);
        alpha.decide(new RegisterNode(
                NodeId.of(node),
                new NodeDetails("10.0.0." + node, 5000, List.of(), Map.of()),
                new RegisterNode.Intent(
                        sessions.merge(node, 1L, Long::sum), role == NodeRole.MEMBER ? 1 : 0, role, hasDisk, false),
                new RegisterNode.Settings(new NodeQuotas(100, 100, 1_000), BootstrapPolicy.ONCE, alpha.timing),
                now));
    }

    private void remove(int node, RemoveNode.Kind kind) {
        alpha.decide(new RemoveNode(NodeId.of(node), sessions.getOrDefault(node, 0L), kind, "", now));
    }

    private Observation observation() {
        return new Observation(
                new ClusterHealth(alpha.state(), isCurrent, now),
                List.copyOf(certificates.values()),
                idleRestarts,
                now);
    }

    private void observeAfter(Duration gap) {
        now = now.plus(gap);
        Observation next = observation();
        elapsed = elapsed.advance(last, next, gap);
        last = next;
    }
}
