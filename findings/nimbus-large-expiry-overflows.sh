#!/usr/bin/env bash
# This script tests how JWTClaimsSet.parse in nimbus-jose-jwt 10.10 handles a very large "exp" claim. The method
# converts the claim from seconds to a java.util.Date, which stores milliseconds.
#
# Expected: an expiry too large for a Date is refused, or clamped to the latest possible date.
# Observed: the conversion overflows. An "exp" of 9e15 is still parsed as a date in the far future, but 1e16 becomes a
# date about 270 million years ago, and 1e30 becomes one second before 1970. A token that is meant never to expire is
# reported as expired. Fractions are also truncated (1.9 becomes 1), so a token can expire up to a second early.
# Workaround: where this matters, read the number from the payload's JSON instead of using the Date.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars com.nimbusds:nimbus-jose-jwt:10.10

cat >Seen.java <<'END'
import com.nimbusds.jwt.JWTClaimsSet;

public class Seen {
    public static void main(String[] args) throws Exception {
        for (String exp : new String[] {"1.9", "9000000000000000", "10000000000000000", "1e30"}) {
            long millis = JWTClaimsSet.parse("{\"exp\":" + exp + "}").getExpirationTime().getTime();
            System.out.println(exp + " s: " + millis + " ms, " + (millis < System.currentTimeMillis() ? "past" : "future"));
        }
    }
}
END
expect "$(java -cp 'lib/*' Seen.java)" <<'END'
1.9 s: 1000 ms, past
9000000000000000 s: 9000000000000000000 ms, future
10000000000000000 s: -8446744073709551616 ms, past
1e30 s: -1000 ms, past
END
