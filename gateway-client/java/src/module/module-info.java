module io.rollcall.client {
    requires transitive io.grpc;
    requires com.google.gson;
    requires com.google.protobuf;
    requires com.nimbusds.jose.jwt;
    requires io.grpc.internal;
    requires io.grpc.netty;
    requires io.grpc.protobuf;
    requires io.grpc.stub;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires io.rollcall.common;
    requires io.rollcall.proto;
    requires org.pcollections;
    requires org.slf4j;
    requires proto.google.common.protos;
    requires static org.jspecify;

    // gRPC's jars have no descriptors, so they cannot require what they need.
    requires com.google.common;
    requires io.netty.codec.http2;
    requires io.netty.handler.proxy;
    requires io.netty.tcnative.classes.openssl;
    requires io.netty.transport.unix.common;
    requires java.logging;
    requires java.naming;
    requires jdk.unsupported;

    // Netty 4.2 finds its native TLS library only in a resolved module. With the JDK's TLS instead, the client could not
    // recognize a revocation.
    requires io.netty.internal.tcnative.openssl.linux.aarch_64;
    requires io.netty.internal.tcnative.openssl.linux.x86_64;
    requires io.netty.internal.tcnative.openssl.osx.aarch_64;
    requires io.netty.internal.tcnative.openssl.osx.x86_64;
    requires io.netty.internal.tcnative.openssl.windows.x86_64;

    exports io.rollcall.client;
    exports io.rollcall.client.legacy;

    // These are not an API. The adapters use them, and may be on the class path, which an export cannot name.
    exports io.rollcall.client.internal.concurrent;
    exports io.rollcall.client.internal.connection;
    exports io.rollcall.client.internal.credentials;
    exports io.rollcall.client.internal.enrollment;
    exports io.rollcall.client.internal.https;
    exports io.rollcall.client.internal.session;
    exports io.rollcall.client.internal.watch;
}
