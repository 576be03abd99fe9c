package io.rollcall.server.testing;

import io.rollcall.issuer.Credential;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A client key manager that always presents the given certificates, even if they do not form a valid chain. The
 * standard key manager cannot do this, because {@code KeyStore} rejects invalid chains.
 */
public final class FixedChainKeyManager extends X509ExtendedKeyManager {
    private static final String ALIAS = "me";

    private final PrivateKey key;
    private final List<X509Certificate> chain;

    private FixedChainKeyManager(PrivateKey key, List<X509Certificate> chain) {
        this.key = key;
        this.chain = chain;
    }

    /** Returns a key manager that presents the credential's certificate, followed by {@code others}. */
    public static FixedChainKeyManager of(Credential credential, X509Certificate... others) {
        return new FixedChainKeyManager(
                credential.key(),
                Stream.concat(Stream.of(credential.certificate()), Arrays.stream(others))
                        .toList());
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return ALIAS;
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return ALIAS;
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[0];
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        throw new UnsupportedOperationException("this key manager supports only clients");
    }
}
