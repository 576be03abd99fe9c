package io.rollcall.client;

import io.grpc.CallCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Creates channels with the same credentials. A new dialer means that connections must be replaced. */
interface Dialer {

    /** Creates a channel to one address, not connected yet. */
    ManagedChannel dial(Target target);

    /** Returns why a call to that address failed, if it is a fault of addresses or files. */
    Optional<ConnectionFault> fault(Target target, StatusRuntimeException failure);

    /** Returns the call credentials for methods that need a token; null if none is used. */
    @Nullable
    CallCredentials token();

    /** Returns how long the certificate and the token are valid, as far as they say. */
    List<Validity> credentials();
}
