#!/usr/bin/env bash
# In com.password4j:password4j 1.8.4, each set of Argon2 parameters permanently occupies its memory cost on the heap.
#
# Expected: Argon2 needs its memory while it hashes a password, and the memory can be collected afterward.
# Observed: Argon2Function.getInstance allocates the whole memory cost before any password is hashed, and caches the
# instance in a static map. With OWASP's parameters, the heap stays 19 MiB larger although the caller keeps no
# reference. A second set of parameters, such as that of older stored hashes, adds its own memory cost.
# Workaround: use an implementation that allocates per hash, such as Bouncy Castle's Argon2BytesGenerator.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars com.password4j:password4j:1.8.4

cat >Seen.java <<'END'
import com.password4j.Argon2Function;
import com.password4j.types.Argon2;

public class Seen {
    static long liveBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    public static void main(String[] args) {
        Argon2Function.getInstance(8, 1, 1, 32, Argon2.ID); // loads the classes
        for (int passes : new int[] {2, 2, 3}) {
            long before = liveBytes();
            Argon2Function.getInstance(19 * 1024, passes, 1, 32, Argon2.ID);
            System.out.println(passes + " passes: " + (liveBytes() - before) / (1 << 20) + " MiB retained");
        }
    }
}
END
javac -cp 'lib/*' Seen.java
expect "$(java -XX:+UseSerialGC -XX:-UseTLAB -XX:MarkSweepAlwaysCompactCount=1 -cp 'lib/*:.' Seen)" <<'END'
2 passes: 19 MiB retained
2 passes: 0 MiB retained
3 passes: 19 MiB retained
END
