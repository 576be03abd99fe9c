package io.rollcall.client.internal.enrollment;

import com.google.protobuf.ByteString;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.credentials.CredentialFile;
import io.rollcall.protocol.RevocationList;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.HealthCheckResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copy of the namespace's {@link RevocationList} in a credentials directory. The list changes between renewals, so
 * the file is not among those of a renewal. It does not exist until the list has had an entry.
 */
public record RevocationFile(Path directory) {
    static final String NAME = "revoked.txt";

    private static final Logger log = LoggerFactory.getLogger(RevocationFile.class);
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(2);
    private static final ByteString MATCHES_NO_LIST = ByteString.copyFromUtf8("unreadable");

    public Path path() {
        return directory.resolve(NAME);
    }

    /** @throws CredentialsException if the file exists, but cannot be read */
    public RevocationList read() {
        return Files.exists(path())
                ? RevocationList.parse(new String(CredentialFile.read(path()), StandardCharsets.UTF_8))
                : RevocationList.EMPTY;
    }

    /** Returns the hash for an update check. If the file is unreadable, the hash makes the gateway send its list. */
    ByteString sha256() {
        try {
            return ByteString.copyFrom(read().sha256());
        } catch (CredentialsException e) {
            log.warn("Fetching the list of revoked keys again: {}", e.getMessage());
            return MATCHES_NO_LIST;
        }
    }

    /**
     * Brings the list up to date, for a program that may end before its first {@link UpdateCheck}. Blocks for at most two
     * seconds, and keeps the stored list if no gateway answers, or if another process maintains the directory.
     */
    public void fetch(GatewayClient client) {
        if (!new EnrollmentWriter(directory).isWritable()) {
            return;
        }
        HealthCheckRequest request =
                HealthCheckRequest.newBuilder().setRevocationsSha256(sha256()).build();
        try {
            HealthCheckResponse reply = GatewayChannel.callsOf(client.channel())
                    .call(GatewayServiceGrpc.getHealthCheckMethod(), request, FETCH_TIMEOUT);
            if (reply.hasRevocations()) {
                store(reply.getRevocations());
            }
        } catch (GatewayException | CredentialsException | IllegalStateException e) {
            log.info("Using the stored list of revoked keys until the next check: {}", e.getMessage());
        }
    }

    /** Replaces the list atomically and durably, unless it is unchanged. */
    void store(String text) {
        if (!ByteString.copyFrom(RevocationList.parse(text).sha256()).equals(sha256())) {
            new EnrollmentWriter(directory).replaceFile(NAME, text);
        }
    }
}
