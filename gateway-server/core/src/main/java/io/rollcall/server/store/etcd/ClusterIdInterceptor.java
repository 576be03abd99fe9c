package io.rollcall.server.store.etcd;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.rollcall.etcd.ResponseHeader;

/**
 * Checks that each response from one etcd address has the ID of the etcd cluster that this gateway uses. A response
 * from another etcd cluster is discarded, and its call fails as if the member were down. This works only if each
 * etcd cluster has its own {@code --initial-cluster-token}, from which etcd derives the ID.
 */
record ClusterIdInterceptor(EtcdEndpoints endpoints, MemberAddress address) implements ClientInterceptor {
    /** The number of the field that holds the {@link ResponseHeader} in each of etcd's responses. */
    private static final int HEADER_FIELD = 1;

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientCall<Q, A> call = next.newCall(method, options);
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(new CheckingListener<>(call, listener), headers);
            }
        };
    }

    private final class CheckingListener<A> extends SimpleForwardingClientCallListener<A> {
        private final ClientCall<?, A> call;
        private boolean isStray;

        CheckingListener(ClientCall<?, A> call, ClientCall.Listener<A> listener) {
            super(listener);
            this.call = call;
        }

        @Override
        public void onMessage(A response) {
            isStray = isStray || !endpoints.responded(address, clusterId((Message) response));
            if (isStray) {
                call.cancel("the response is from another etcd cluster", null);
            } else {
                super.onMessage(response);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            super.onClose(
                    isStray ? Status.UNAVAILABLE.withDescription(address + " belongs to another etcd cluster") : status,
                    trailers);
        }
    }

    private static long clusterId(Message response) {
        Object header = response.getField(response.getDescriptorForType().findFieldByNumber(HEADER_FIELD));
        return ((ResponseHeader) header).getClusterId();
    }
}
