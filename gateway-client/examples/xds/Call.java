import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Repeatedly calls the given xDS targets, such as xds:///raft, and prints the result whenever it changes. */
class Call {
    public static void main(String... targets) throws InterruptedException {
        // This example calls the standard gRPC health service. An empty request checks the health of the whole server.
        List<HealthGrpc.HealthBlockingStub> nodes = Stream.of(targets)
                .map(target -> Grpc.newChannelBuilder(target, InsecureChannelCredentials.create()).build())
                .map(HealthGrpc::newBlockingStub)
                .toList();
        String previous = "";
        while (true) {
            for (HealthGrpc.HealthBlockingStub node : nodes) {
                String result = "succeeded";
                try {
                    node.withDeadlineAfter(30, TimeUnit.SECONDS).check(HealthCheckRequest.getDefaultInstance());
                } catch (StatusRuntimeException e) {
                    result = "failed: " + e.getMessage();
                }
                if (!result.equals(previous)) {
                    System.out.println(result);
                }
                previous = result;
            }
            Thread.sleep(100);
        }
    }
}
