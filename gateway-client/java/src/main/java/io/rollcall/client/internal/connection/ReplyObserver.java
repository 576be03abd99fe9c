package io.rollcall.client.internal.connection;

import com.google.protobuf.Message;
import io.rollcall.client.Revision;

/** Receives each reply that a client gets from a gateway, on the thread that made the call. Must not block. */
@FunctionalInterface
public interface ReplyObserver {
    void onReply(Revision revision, Message reply);
}
