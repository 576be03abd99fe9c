import io.rollcall.client.ClusterMember;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The Java members of quiet.py. Each argument is a directory with the credentials of one member. The program prints a
 * line when all members have joined their clusters. It then answers each line of input with the number of outages and
 * lost leases so far. This file is compiled against the client of each build, so it uses only the public API.
 */
public final class Quiet implements SessionListener {
    private static final int CONCURRENT_JOINS = 4;

    private final AtomicInteger disturbances = new AtomicInteger();

    private Quiet() {}

    public static void main(String[] directories) {
        try {
            Quiet fleet = new Quiet();
            fleet.join(directories);
            System.out.println("formed");
            for (Scanner input = new Scanner(System.in); input.hasNextLine(); input.nextLine()) {
                System.out.println(fleet.disturbances.get());
            }
        } catch (Exception | Error e) {
            e.printStackTrace();
            System.exit(1); // Any remaining thread would keep the process running, and quiet.py waiting.
        }
    }

    private void join(String[] directories) throws Exception {
        ExecutorService starters = Executors.newFixedThreadPool(CONCURRENT_JOINS);
        List<Future<?>> joins = new ArrayList<>();
        for (String directory : directories) {
            int port = joins.size() + 1;
            joins.add(starters.submit(() -> join(Path.of(directory), port)));
        }
        starters.shutdown();
        for (Future<?> join : joins) {
            join.get();
        }
    }

    private ClusterMember join(Path directory, int port) throws Exception {
        GatewayClient client = GatewayClient.builder().credentials(NodeCredentials.fromDirectory(directory)).build();
        ClusterMember member = client.join(NodeDescription.of("127.0.0.1", port), this);
        member.start(start -> {});
        return member;
    }

    @Override
    public void outage(GatewayException cause) {
        disturbances.incrementAndGet();
    }

    @Override
    public void leaseLost() {
        disturbances.incrementAndGet();
    }
}
