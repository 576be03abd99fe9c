package io.rollcall.client.internal.credentials;

import io.rollcall.client.CredentialsException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Reads an application's key stores. Each method throws {@link CredentialsException} if a store cannot be used. */
public final class KeyStores {
    private KeyStores() {}

    /** Returns the only key whose certificate has a Rollcall identity. The store may hold other keys too. */
    public static PrivateKeyEntry identityKey(KeyStore store, char[] password) {
        try {
            List<String> aliases = new ArrayList<>();
            StringBuilder unusable = new StringBuilder();
            for (String alias : Collections.list(store.aliases())) {
                if (store.isKeyEntry(alias) && store.getCertificate(alias) instanceof X509Certificate certificate) {
                    try {
                        SpiffeId.of(certificate, Path.of("its certificate"));
                        aliases.add(alias);
                    } catch (CredentialsException e) {
                        unusable.append("; key ").append(alias).append(": ").append(e.getMessage());
                    }
                }
            }
            if (aliases.size() != 1) {
                throw new CredentialsException(
                        "the key store has " + aliases.size() + " keys with a Rollcall identity (expected: 1)"
                                + (aliases.isEmpty() ? unusable : ": " + String.join(", ", aliases)));
            }
            PrivateKey key = (PrivateKey) store.getKey(aliases.getFirst(), password);
            return new PrivateKeyEntry(
                    CredentialFile.requireSupported(key, "the key store"),
                    store.getCertificateChain(aliases.getFirst()));
        } catch (UnrecoverableKeyException e) {
            throw new CredentialsException("the password does not decrypt the key store's key", e);
        } catch (GeneralSecurityException e) {
            throw new CredentialsException("cannot read the key store: " + e.getMessage(), e);
        }
    }

    /** Returns at least one certificate. The certificates of the store's own keys are not among them. */
    public static List<X509Certificate> trustedCertificates(KeyStore store, String purpose) {
        List<X509Certificate> trusted = new ArrayList<>();
        try {
            for (String alias : Collections.list(store.aliases())) {
                if (store.isCertificateEntry(alias) && store.getCertificate(alias) instanceof X509Certificate ca) {
                    trusted.add(ca);
                }
            }
        } catch (GeneralSecurityException e) {
            throw new CredentialsException("cannot read the store of " + purpose + ": " + e.getMessage(), e);
        }
        if (trusted.isEmpty()) {
            throw new CredentialsException("the store of " + purpose + " has no trusted certificate; add one with"
                    + " 'keytool -importcert', and load the store with its password");
        }
        return List.copyOf(trusted);
    }
}
