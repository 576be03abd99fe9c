#!/usr/bin/env bash
# This script tests how ratis-grpc 3.3.0 sets up TLS when Netty cannot load its native library, as with a temporary
# directory that is read-only or mounted with noexec.
#
# Expected: Ratis falls back to the JDK's TLS, as the gRPC that it bundles does.
# Observed: a Ratis server requests the provider OPENSSL unconditionally, and fails with an UnsatisfiedLinkError.
# Workaround: provide a usable java.io.tmpdir, or call setSslProvider(JDK) on GrpcTlsConfig's builder.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars org.apache.ratis:ratis-grpc:3.3.0
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=node \
  -keyout key.pem -out cert.pem 2>openssl.log || { cat openssl.log >&2 && exit 1; }

cat >Seen.java <<'END'
import java.io.File;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;

public class Seen {
    public static void main(String[] args) throws Exception {
        File cert = new File("cert.pem");
        File key = new File("key.pem");
        System.out.println("gRPC: " + GrpcSslContexts.forServer(cert, key).build().getClass().getSimpleName());
        try {
            var context = GrpcUtil.buildSslContextForServer(new GrpcTlsConfig(key, cert, cert, true));
            System.out.println("Ratis: " + context.getClass().getSimpleName());
        } catch (UnsatisfiedLinkError e) {
            System.out.println("Ratis: UnsatisfiedLinkError");
        }
    }
}
END
# Not even root can create a file in /proc.
expect "$(java -cp 'lib/*' Seen.java && java -Djava.io.tmpdir=/proc -cp 'lib/*' Seen.java)" <<'END'
gRPC: OpenSslServerContext
Ratis: OpenSslServerContext
gRPC: JdkSslServerContext
Ratis: UnsatisfiedLinkError
END
