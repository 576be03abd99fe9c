#!/usr/bin/env bash
# This script tests how JWKSet.parse in nimbus-jose-jwt 10.10 handles a key set that contains one unusable key.
#
# Expected: a key that the library does not understand is ignored and the others are used, as RFC 7517 §5 recommends.
# Observed: a key is ignored only if its key type is unknown. The whole set fails to parse if a single key has an
# unknown curve, has inconsistent "use" and "key_ops" values, or lacks "kty". If an issuer adds such a key, none of the
# issuer's tokens can be verified. A verifier could fall back to the last valid set, but would then keep trusting any
# key that the issuer revoked in the same update.
# Workaround: parse each entry of "keys" with JWK.parse, and skip the entries that fail.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars com.nimbusds:nimbus-jose-jwt:10.10

cat >Seen.java <<'END'
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import java.text.ParseException;

public class Seen {
    public static void main(String[] args) throws Exception {
        String good = new ECKeyGenerator(Curve.P_256).keyID("good").generate().toPublicJWK().toJSONString();
        tell(good, "unknown kty", "{'kty':'AKP','kid':'odd','alg':'ML-DSA-44','pub':'AAAA'}");
        tell(good, "unknown crv", "{'kty':'EC','kid':'odd','crv':'brainpoolP256r1','x':'AAAA','y':'AAAA'}");
        tell(good, "use and key_ops", "{'kty':'RSA','kid':'odd','n':'AQAB','e':'AQAB','use':'enc','key_ops':['verify']}");
        tell(good, "no kty", "{'kid':'odd'}");
    }

    private static void tell(String good, String what, String odd) {
        try {
            int keys = JWKSet.parse("{\"keys\":[" + good + "," + odd.replace('\'', '"') + "]}").getKeys().size();
            System.out.println(what + ": " + keys + " of 2 keys");
        } catch (ParseException e) {
            System.out.println(what + ": no keys, " + e.getMessage());
        }
    }
}
END
expect "$(java -cp 'lib/*' Seen.java)" <<'END'
unknown kty: 1 of 2 keys
unknown crv: no keys, Invalid JWK at position 1: Unknown / unsupported curve: brainpoolP256r1
use and key_ops: no keys, Invalid JWK at position 1: The key use "use" and key options "key_ops" parameters are not consistent, see RFC 7517, section 4.3
no kty: no keys, Invalid JWK at position 1: Missing key type "kty" parameter
END
