package io.rollcall.server.access.https.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.access.https.limits.FairPool.Permit;
import io.rollcall.server.base.identity.Tenants;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a resource is divided among users and namespaces. */
class FairPoolTest {
    private static final Requester ANN = Requester.in("alpha", "ann");

    private final FairPool pool = new FairPool("things", 3, 4, 12);

    @Test
    void i4_userAndNamespace_eachHaveALimit() {
        assertThat(exhaust(ANN)).isEqualTo(3);
        assertRefused(ANN, 429, "Too many things for this user. Try again later.");
        Requester abe = Requester.in("alpha", "abe");
        assertThat(exhaust(abe)).isEqualTo(1);
        assertRefused(abe, 429, "Too many things for this namespace. Try again later.");
    }

    @Test
    void i4_asThePoolFills_namespacesGetLess_andAdministratorsKeepTheirReserve() {
        List<Integer> acquired = new ArrayList<>();
        for (String namespace : List.of("a", "b", "c", "d", "e", "f")) {
            acquired.add(
                    exhaust(Requester.in(namespace, namespace + 1)) + exhaust(Requester.in(namespace, namespace + 2)));
        }
        assertThat(acquired).containsExactly(4, 4, 2, 1, 1, 0);
        assertRefused(ANN, 503, "Too many things on this gateway. Try again later.");
        assertThat(exhaust(Requester.in("(all namespaces)", "watcher"))).isZero();
        assertThat(exhaust(Requester.administrator("admin"))).isEqualTo(3);
        assertThat(exhaust(Requester.METRICS)).isEqualTo(3);
    }

    @Test
    void i4_userOfSeveralNamespaces_isChargedToTheLeastUsed() {
        exhaust(ANN);
        exhaust(Requester.in("alpha", "abe"));
        assertThat(exhaust(Requester.of("both", Set.of("alpha", "beta"), Set.of(), new Tenants())))
                .isEqualTo(3);
        assertThat(exhaust(Requester.in("beta", "bob"))).isEqualTo(1);
    }

    @Test
    void amountAboveTheLimit_isGrantedOnce_andReturnedOnce() {
        Permit large = pool.acquire(ANN, 100);
        assertThat(exhaust(ANN)).isZero();
        large.close();
        large.close();
        assertThat(exhaust(ANN)).isEqualTo(3);
    }

    @Test
    void i4_waitingCallers_takeTurns() {
        Deque<Runnable> started = new ArrayDeque<>();
        FairExecutor executor = new FairExecutor(new FairPool("threads", 1, 1, 1), started::add);
        List<String> order = new ArrayList<>();
        for (String user : List.of("ann", "ann", "ann", "ann", "bob")) {
            executor.execute(Requester.in(user, user), () -> order.add(user));
        }
        while (!started.isEmpty()) {
            assertThat(started).hasSize(1);
            started.remove().run();
        }
        assertThat(order).containsExactly("ann", "ann", "bob", "ann", "ann");
    }

    private static Requester inTeam(String user, String... namespaces) {
        Tenants tenants = new Tenants();
        Stream.of(namespaces).forEach(namespace -> tenants.put(namespace, "ml"));
        return Requester.of(user, List.of(namespaces), namespaces.length == 0 ? List.of("ml") : List.of(), tenants);
    }

    @Test
    void i4_aTeam_getsAtMostHalfOfThePool_whateverTheLimitPerTenant() {
        FairPool large = new FairPool("things", 100, 100, 100);

        assertThat(IntStream.range(0, 200)
                        .filter(number -> large.tryAcquire(inTeam("user" + number, "ml-" + number))
                                .isPresent())
                        .count())
                .isEqualTo(50);
        assertThat(large.tryAcquire(ANN)).isPresent();
    }

    @Test
    void i4_aTeamWithManyNamespaces_getsTheLimitOfOneTenant() {
        assertThat(IntStream.range(0, 20)
                        .map(number -> exhaust(inTeam("user" + number, "ml-" + number)))
                        .sum())
                .isEqualTo(4);
        assertRefused(inTeam("lead"), 429, "Too many things for this team. Try again later.");
        assertThat(exhaust(ANN)).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ml-ci", "ml-ci ml-db"})
    void i4_manyUsersOfATeam_leaveRoomForThoseOfAnotherNamespace(String roles) {
        String[] namespaces = roles.isEmpty() ? new String[0] : roles.split(" ");
        IntStream.range(0, 20).forEach(number -> exhaust(inTeam("job" + number, namespaces)));

        assertThat(exhaust(inTeam("dba", "ml-db"))).isEqualTo(1);
    }

    @Test
    void i4_tenantsTakeTurns_andThenTheirNamespaces() {
        Deque<Runnable> started = new ArrayDeque<>();
        FairExecutor executor = new FairExecutor(new FairPool("threads", 1, 1, 1), started::add);
        List<String> order = new ArrayList<>();
        Stream.of(ANN, inTeam("a1", "ml-a"), inTeam("a2", "ml-a"), inTeam("b", "ml-b"), ANN, ANN)
                .forEach(caller -> executor.execute(caller, () -> order.add(caller.user())));
        while (!started.isEmpty()) {
            started.remove().run();
        }

        assertThat(order).containsExactly("ann", "a1", "ann", "b", "ann", "a2");
    }

    /** Acquires as many units as the caller may, and returns their number. */
    private int exhaust(Requester caller) {
        int count = 0;
        while (count < 100 && pool.tryAcquire(caller).isPresent()) {
            count++;
        }
        return count;
    }

    private void assertRefused(Requester caller, int status, String message) {
        assertThatThrownBy(() -> pool.acquire(caller, 1))
                .isInstanceOfSatisfying(
                        LimitExceededException.class,
                        e -> assertThat(e.getStatus()).isEqualTo(status))
                .hasMessage(message);
    }
}
