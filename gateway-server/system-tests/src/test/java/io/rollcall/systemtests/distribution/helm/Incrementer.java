package io.rollcall.systemtests.distribution.helm;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Increments the example's counter, one request at a time, and records the acknowledged values. The values must
 * increase. A cluster that has lost acknowledged writes, or a second cluster, counts from an earlier value.
 */
final class Incrementer {
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(2))
            .build();
    private final List<Long> acknowledged = new ArrayList<>();

    /** Returns whether the write was acknowledged. Any other write may or may not take effect. */
    boolean tryAt(String address) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + ":8080/increment"))
                .timeout(Duration.ofSeconds(10))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        try {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() == 200) {
                acknowledged.add(Long.parseLong(response.body().strip()));
            }
            return response.statusCode() == 200;
        } catch (IOException e) {
            System.out.println("A write at " + address + " was not acknowledged: " + e);
            return false;
        }
    }

    void incrementAtEach(List<Pod> pods) {
        for (Pod pod : pods) {
            await("a write at " + pod.address()).pollInterval(Pod.POLL_INTERVAL).until(() -> tryAt(pod.address()));
        }
    }

    List<Long> acknowledged() {
        return List.copyOf(acknowledged);
    }
}
