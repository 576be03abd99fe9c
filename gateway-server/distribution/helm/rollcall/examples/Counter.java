import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.rollcall.client.GatewayClient;
import io.rollcall.ratis.RatisMember;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

/**
 * The program of statefulset.yaml: a counter that Apache Ratis replicates. Its arguments are the pod's DNS name and a
 * data directory. On port 8080, which has no authentication, {@code POST /increment} returns the counter's next value.
 */
public class Counter extends BaseStateMachine {
    /** Ratis applies the log on one thread, and applies all of it again after a restart. */
    private long count;

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return CompletableFuture.completedFuture(Message.valueOf(Long.toString(++count)));
    }

    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler(GatewayClient::exitWithFailure);
        RaftProperties properties = new RaftProperties();
        properties.set("rollcall.peer-tls", "true");
        GrpcConfigKeys.Server.setHost(properties, args[0]);
        GrpcConfigKeys.Server.setPort(properties, 9872);
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File(args[1])));
        // The default timeout of 150 to 300 ms would cause elections whenever the machine is busy.
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND.multiply(2));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_SECOND.multiply(4));

        // Blocks until this pod has created the cluster, has joined it, or has opened its earlier data.
        RatisMember member = RatisMember.start(properties, group -> new Counter());
        Runtime.getRuntime().addShutdownHook(new Thread(member::close));

        HttpServer http = HttpServer.create(new InetSocketAddress(8080), 0);
        http.setExecutor(Executors.newFixedThreadPool(8));
        // A rolling update must not stop the next pod before this one is in contact with a leader.
        http.createContext("/ready", request -> {
            boolean hasLeader = member.division().getInfo().getLeaderId() != null;
            respond(request, hasLeader ? 200 : 503, hasLeader ? "ready" : "no leader");
        });
        http.createContext("/increment", request -> increment(request, member));
        http.start();
        member.stopped().join(); // Throws the reason.
    }

    private static void increment(HttpExchange request, RatisMember member) throws IOException {
        if (!request.getRequestMethod().equals("POST")) {
            respond(request, 405, "use POST");
            return;
        }
        RaftClientReply reply = member.client().io().send(Message.valueOf("increment"));
        if (reply.isSuccess()) {
            respond(request, 200, reply.getMessage().getContent().toStringUtf8());
        } else {
            respond(request, 503, String.valueOf(reply.getException()));
        }
    }

    private static void respond(HttpExchange request, int status, String text) throws IOException {
        try (request) {
            byte[] body = (text + "\n").getBytes(StandardCharsets.UTF_8);
            request.sendResponseHeaders(status, body.length);
            request.getResponseBody().write(body);
        }
    }
}
