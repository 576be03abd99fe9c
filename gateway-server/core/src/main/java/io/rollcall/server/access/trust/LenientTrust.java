package io.rollcall.server.access.trust;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.pem.Pem;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.system.InputFile;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps serving the trust files that storage format 20 has accepted, although they would be refused as new input. That
 * format skipped what it did not recognize, accepted PEM in UTF-16, and replaced invalid bytes in a key set. A stored
 * file is read in that way only if it cannot be used as a whole.
 */
public final class LenientTrust {
    private static final Logger log = LoggerFactory.getLogger(LenientTrust.class);

    private static final String CERTIFICATE = "CERTIFICATE";
    private static final Pattern CERTIFICATES = blocks("CERTIFICATE|X509 CERTIFICATE|PKCS7");
    private static final Pattern CRLS = blocks("X509 CRL|CRL");

    /** The files to read leniently, in the order of the attempts. As few as possible lose a block. */
    private static final List<Set<String>> ATTEMPTS =
            List.of(Set.of(ExternalTrust.BUNDLE), Set.of(ExternalTrust.CRL), ExternalTrust.FILE_KEYS);

    private LenientTrust() {}

    private static Pattern blocks(String labels) {
        return Pattern.compile(
                "(?m)(?:^|\\A\u00EF\u00BB\u00BF)[ \\t]*+(-----BEGIN (" + labels + ")-----[^-]*+-----END \\2-----)");
    }

    /** Applies {@code reader} to a namespace's stored files. If no reading works, throws the failure of the strict one. */
    static <T> T read(ExternalTrust stored, Function<ExternalTrust, T> reader) {
        try {
            return reader.apply(stored);
        } catch (IllegalArgumentException refusal) {
            for (Set<String> keys : ATTEMPTS) {
                try {
                    T result = reader.apply(withLenient(stored, keys));
                    log.atWarn()
                            .addKeyValue("namespace", stored.name())
                            .log(
                                    "Using only a part of a stored file; correct it, and apply it again: {}",
                                    refusal.getMessage());
                    return result;
                } catch (IllegalArgumentException e) {
                    refusal.addSuppressed(e);
                }
            }
            throw refusal;
        }
    }

    private static ExternalTrust withLenient(ExternalTrust stored, Set<String> keys) {
        Map<String, InputFile> files = new HashMap<>(stored.files());
        for (String key : keys) {
            files.computeIfPresent(
                    key,
                    (_, file) -> new InputFile(file.toString(), () -> {
                        byte[] content = file.read(key, Integer.MAX_VALUE);
                        return switch (key) {
                            case ExternalTrust.JWKS -> new String(content, UTF_8).getBytes(UTF_8);
                            case ExternalTrust.CRL -> extract(content, CRLS, "X509 CRL");
                            default -> certificates(content);
                        };
                    }));
        }
        return new ExternalTrust(stored.name(), stored.options(), files);
    }

    /** Returns the certificates that format 20 has found in a stored file, as PEM. */
    public static byte[] certificates(byte[] content) {
        return extract(content, CERTIFICATES, CERTIFICATE);
    }

    private static byte[] extract(byte[] content, Pattern blocks, String derLabel) {
        String text = new String(content, ISO_8859_1);
        if (text.startsWith("\u00FE\u00FF") || text.startsWith("\u00FF\u00FE")) {
            text = new String(content, UTF_16);
        }
        String pem = blocks.matcher(text).results().map(block -> block.group(1)).collect(Collectors.joining());
        return (pem.isEmpty() ? Pem.format(derLabel, content) : pem).getBytes(UTF_8);
    }
}
