package io.rollcall.systemtests.release;

import static io.rollcall.systemtests.release.TwoBuilds.NEW;
import static io.rollcall.systemtests.release.TwoBuilds.OLD;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A tenant's etcd cluster in the namespace {@code db}, which the old release's supervisors have formed. */
final class SupervisedEtcd {
    private final TwoBuilds builds;
    private final Tenants tenants;
    private final Map<Integer, ChildProcess> supervisors = new TreeMap<>();

    SupervisedEtcd(TwoBuilds builds, Tenants tenants) throws Exception {
        this.builds = builds;
        this.tenants = tenants;
        supervise(OLD, 1);
        supervise(OLD, 2);
        Tenants.eventually(() -> call(1, "write before-upgrade"));
    }

    void assertRunning() {
        assertThat(supervisors.values()).allMatch(ChildProcess::isAlive);
    }

    /** This build joins the cluster of old members, and then takes over the volume of one of them. */
    void upgradeOneMember() throws Exception {
        supervise(NEW, 3);
        List<String> membership = call(1, "identity");
        assertThat(supervisors.get(2).terminate()).isZero();
        supervise(NEW, 2);
        Tenants.eventually(() -> call(2, "write after-upgrade"));
        for (int id : supervisors.keySet()) {
            Tenants.eventually(() -> assertThat(call(id, "keys")).contains("before-upgrade", "after-upgrade"));
            assertThat(call(id, "identity")).isEqualTo(membership);
        }
        assertRunning();
    }

    /**
     * Runs a member with the build's own recipe until it is ready. New members must start in the order of their IDs.
     */
    private void supervise(String build, int id) throws IOException {
        Path volume = Files.createDirectories(builds.path("volume-" + id));
        supervisors.put(
                id,
                builds.start(
                        "env ROLLCALL_JOIN_TOKEN=\"$1\" \"$2/bin/rollcall\" run --credentials \"$3/credentials\""
                                + " --volume \"$3\" --members 1,2,3 --address \"$4:2379\""
                                + " --check \"$2/share/recipes/etcd check\" -- \"$2/share/recipes/etcd\" server",
                        supervisors.containsKey(id) ? "" : tenants.createToken("db --node-ids " + id + "-" + id),
                        builds.path(build).toString(),
                        volume.toString(),
                        host(id)));
        tenants.awaitReady("db", id);
    }

    /** Calls a function of {@code servers/etcd.sh} on a member. */
    private List<String> call(int id, String function) throws Exception {
        return builds.run(
                "env HOST=\"$1\" VOLUME=\"$2\" bash -euo pipefail -c 'source \"$0\"; " + function + "' \"$3\"",
                host(id),
                "volume-" + id,
                Checkout.path("gateway-server/system-tests/src/test/resources/servers/etcd.sh")
                        .toString());
    }

    private static String host(int id) {
        return "127.71." + ProcessHandle.current().pid() % 256 + "." + id;
    }
}
