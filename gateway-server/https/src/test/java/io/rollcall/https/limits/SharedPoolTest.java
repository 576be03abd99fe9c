package io.rollcall.https.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.https.limits.SharedPool.Permit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests how a resource is divided among users and namespaces. */
class SharedPoolTest {
    private static final Caller ANN = Caller.in("alpha", "ann");

    private final SharedPool pool = new SharedPool("things", 3, 4, 12);

    @Test
    void i4_userAndNamespace_eachHaveALimit() {
        assertThat(exhaust(ANN)).isEqualTo(3);
        assertRefused(ANN, 429, "Too many things for this user. Try again later.");
        Caller abe = Caller.in("alpha", "abe");
        assertThat(exhaust(abe)).isEqualTo(1);
        assertRefused(abe, 429, "Too many things for this namespace. Try again later.");
    }

    @Test
    void i4_asThePoolFills_namespacesGetLess_andAdministratorsKeepTheirReserve() {
        List<Integer> acquired = new ArrayList<>();
        for (String namespace : List.of("a", "b", "c", "d", "e", "f")) {
            acquired.add(exhaust(Caller.in(namespace, namespace + 1)) + exhaust(Caller.in(namespace, namespace + 2)));
        }
        assertThat(acquired).containsExactly(4, 4, 2, 1, 1, 0);
        assertRefused(ANN, 503, "Too many things on this gateway. Try again later.");
        assertThat(exhaust(Caller.in("(all namespaces)", "watcher"))).isZero();
        assertThat(exhaust(Caller.administrator("admin"))).isEqualTo(3);
        assertThat(exhaust(Caller.METRICS)).isEqualTo(3);
    }

    @Test
    void i4_userOfSeveralNamespaces_isChargedToTheLeastUsed() {
        exhaust(ANN);
        exhaust(Caller.in("alpha", "abe"));
        assertThat(exhaust(new Caller("both", Set.of("alpha", "beta"), false))).isEqualTo(3);
        assertThat(exhaust(Caller.in("beta", "bob"))).isEqualTo(1);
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
        FairExecutor executor = new FairExecutor(new SharedPool("threads", 1, 1, 1), started::add);
        List<String> order = new ArrayList<>();
        for (String user : List.of("ann", "ann", "ann", "ann", "bob")) {
            executor.execute(Caller.in(user, user), () -> order.add(user));
        }
        while (!started.isEmpty()) {
            assertThat(started).hasSize(1);
            started.remove().run();
        }
        assertThat(order).containsExactly("ann", "ann", "bob", "ann", "ann");
    }

    /** Acquires as many units as the caller may, and returns their number. */
    private int exhaust(Caller caller) {
        int count = 0;
        while (count < 100 && pool.tryAcquire(caller).isPresent()) {
            count++;
        }
        return count;
    }

    private void assertRefused(Caller caller, int status, String message) {
        assertThatThrownBy(() -> pool.acquire(caller, 1))
                .isInstanceOfSatisfying(LimitExceededException.class, e -> assertThat(e.getStatus())
                        .isEqualTo(status))
                .hasMessage(message);
    }
}
