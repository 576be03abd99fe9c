#!/usr/bin/env bash
# This script tests the cost of loading a PEM key with SslContextBuilder.keyManager(File, File) in netty-handler
# 4.2.17.Final, using netty-tcnative-boringssl-static 2.0.81.Final as the TLS library.
#
# Expected: passing a certificate and an unencrypted PEM key to the native TLS library costs about as much as reading
# the two files.
# Observed: Netty first puts the key into an in-memory key store of the JDK's default type, PKCS12, and then reads the
# key back. PKCS12 applies key stretching (10,000 rounds of HMAC-SHA256) to the store's empty password. The stretching
# dominates the cost of creating each SslContext, and so slows down server startup and any program that creates a
# context per client.
# Workaround: use keyStoreType("JKS"), which does no key stretching. This is safe, as the store never leaves memory.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars io.netty:netty-handler:4.2.17.Final io.netty:netty-tcnative-boringssl-static:2.0.81.Final
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=node \
  -keyout key.pem -out cert.pem 2>openssl.log || { cat openssl.log >&2 && exit 1; }

cat >Seen.java <<'END'
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import java.io.File;
import java.lang.management.ManagementFactory;

public class Seen {
    private static final int CONTEXTS = 100;

    private static long cpuNanos(String type) throws Exception {
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        for (int i = 0; i < CONTEXTS; i++) {
            SslContextBuilder builder = SslContextBuilder.forClient()
                    .sslProvider(SslProvider.OPENSSL)
                    .keyManager(new File("cert.pem"), new File("key.pem"));
            ReferenceCountUtil.release((type == null ? builder : builder.keyStoreType(type)).build());
        }
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
    }

    public static void main(String[] args) throws Exception {
        cpuNanos(null);
        cpuNanos("JKS");
        long byDefault = cpuNanos(null);
        long withJks = cpuNanos("JKS");
        System.err.printf("CPU per context: %.1f ms by default, %.1f ms with JKS%n",
                byDefault / 1e6 / CONTEXTS, withJks / 1e6 / CONTEXTS);
        System.out.println("by default " + (byDefault > 4 * withJks ? "over" : "at most") + " four times the CPU time of JKS");
    }
}
END
expect "$(java -cp 'lib/*' Seen.java)" <<'END'
by default over four times the CPU time of JKS
END
