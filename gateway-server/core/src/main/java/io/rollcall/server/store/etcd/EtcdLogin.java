package io.rollcall.server.store.etcd;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.rollcall.etcd.AuthGrpc;
import io.rollcall.etcd.AuthenticateRequest;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.system.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates to etcd with a password, and keeps the auth token. A method that has to log in waits for etcd's
 * response, and throws {@link StatusRuntimeException} if the login fails. Thread-safe.
 */
final class EtcdLogin {

    /**
     * The status codes after which the auth token is discarded. etcd returns them when the token has expired, or when
     * etcd's user accounts have changed since the token was issued ("revision of auth store is old").
     */
    private static final Set<Status.Code> STALE_TOKEN_CODES =
            EnumSet.of(Status.Code.UNAUTHENTICATED, Status.Code.INVALID_ARGUMENT);

    private final Path file;
    private volatile @Nullable String token;

    /** @param file contains {@code user:password}, and is read for each login */
    EtcdLogin(Path file) {
        this.file = file;
    }

    /** Attaches the auth token to the channel. Logs in first if there is no token. */
    Channel withToken(Channel member) throws EtcdException {
        String current = token;
        if (current == null) {
            current = logIn(member);
            token = current;
        }
        return attach(member, current);
    }

    /**
     * Logs in to the given etcd member, and returns a channel with the new auth token attached. The token is not kept
     * for other calls, because the member may belong to the wrong etcd cluster.
     */
    Channel withSeparateToken(Channel member) throws EtcdException {
        return attach(member, logIn(member));
    }

    /** Makes the next call log in again if the status shows that the token is no longer valid. */
    void callFailed(Status status) {
        if (STALE_TOKEN_CODES.contains(status.getCode())) {
            token = null;
        }
    }

    AuthenticateRequest readCredentials() throws EtcdException {
        try {
            String[] parts =
                    SmallFile.secret(Setting.ETCD_LOGIN_FILE.name(), file).split(":", 2);
            if (parts.length < 2) {
                throw new IOException(Setting.ETCD_LOGIN_FILE + ": " + file
                        + " does not contain credentials in the form \"user:password\"");
            }
            return AuthenticateRequest.newBuilder()
                    .setName(parts[0])
                    .setPassword(parts[1])
                    .build();
        } catch (IOException e) {
            throw new EtcdException(String.valueOf(e.getMessage()), true, e);
        }
    }

    private String logIn(Channel member) throws EtcdException {
        CallOptions options = EtcdClient.within(EtcdClient.CALL_TIMEOUT);
        return ClientCalls.blockingUnaryCall(member, AuthGrpc.getAuthenticateMethod(), options, readCredentials())
                .getToken();
    }

    private static Channel attach(Channel member, String token) {
        return ClientInterceptors.intercept(member, Requests.header("token", token));
    }
}
