package io.rollcall.server.tenant.state;

import static io.rollcall.server.access.limits.NamespaceBudget.PARSED_FACTOR;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.store.records.StoredRecords;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The stored form of {@link ExternalTrust}. A CRL may have 4 MiB, but an etcd request only 1.5 MiB. The record
 * therefore holds only the start of each file, which is usually all of it, and names the chunks that hold the rest.
 */
public record StoredTrust(Map<String, String> options, Map<String, Content> files) {
    private static final int PART_LENGTH = 128 << 10;

    /** A chunk is cached both as a value and as JSON. */
    static final long CHUNK_BYTES = 2L * PART_LENGTH;

    /** The memory for each stored character of a CRL: the two cached copies, and the serial numbers. */
    private static final long CRL_FACTOR = 3;

    /** A PEM file may hold a CA's key beside its certificate. That key must not reach the store or a backup. */
    private static final Pattern PRIVATE_KEY =
            Pattern.compile("-----BEGIN [A-Z ]*PRIVATE KEY-----(?:[^-]++|-(?!-))*+-----END [A-Z ]*PRIVATE KEY-----");

    /**
     * The private parameters of a JWK (RFC 7518 §6). Only their values are removed, so that the exposed key is still
     * ignored and reported.
     */
    private static final Pattern JWK_SECRET = Pattern.compile("(\"(?:d|p|q|dp|dq|qi|r|t|k)\"\\s*+:\\s*+\")[\\w+/=-]++");

    /**
     * @param start the first part of the file's base64 encoding
     * @param chunks the keys of the other parts, which are derived from their content
     */
    public record Content(String start, List<String> chunks) {}

    /** Refuses an unknown key, because it may restrict access as a CRL or an issuer does. */
    public StoredTrust {
        if (!ExternalTrust.OPTION_KEYS.containsAll(options.keySet())
                || !ExternalTrust.FILE_KEYS.containsAll(files.keySet())) {
            throw new IllegalArgumentException("the namespace's trust has an unknown option or file");
        }
    }

    /** @param chunks receives the key and the content of each chunk */
    public static StoredTrust of(ExternalTrust trust, BiConsumer<String, String> chunks) {
        Map<String, Content> files = new TreeMap<>();
        trust.files().forEach((key, file) -> {
            String text = new String(file.read(key, Integer.MAX_VALUE), ISO_8859_1);
            byte[] content = withoutSecrets(key, text).getBytes(ISO_8859_1);
            List<String> parts = Splitter.fixedLength(PART_LENGTH)
                    .splitToList(Base64.getEncoder().encodeToString(content));
            List<String> keys = new ArrayList<>();
            for (String part : parts.subList(1, parts.size())) {
                String chunk = trust.name() + "/" + Hashing.sha256().hashString(part, ISO_8859_1);
                chunks.accept(chunk, part);
                keys.add(chunk);
            }
            files.put(key, new Content(parts.get(0), keys));
        });
        Map<String, String> options = new LinkedHashMap<>(trust.options());
        options.remove(ExternalTrust.FORCE);
        return new StoredTrust(options, files);
    }

    /** Returns a name for this version of the trust. The prefix keeps YAML from reading it as a number. */
    public String id() {
        String content = StoredRecords.toJson(new StoredTrust(new TreeMap<>(options), new TreeMap<>(files)));
        return "trust-"
                + Hashing.sha256().hashUnencodedChars(content).toString().substring(0, 12);
    }

    private static String withoutSecrets(String key, String file) {
        return key.equals(ExternalTrust.JWKS)
                ? JWK_SECRET.matcher(file).replaceAll("$1")
                : PRIVATE_KEY.matcher(file).replaceAll("");
    }

    /** Estimates the memory of the stored and the parsed files, including their chunks. */
    long estimatedBytes() {
        long bytes = PARSED_FACTOR * options.toString().length();
        for (Map.Entry<String, Content> file : files.entrySet()) {
            Content content = file.getValue();
            long length = content.start().length()
                    + (long) PART_LENGTH * content.chunks().size();
            bytes += length * (file.getKey().equals(ExternalTrust.CRL) ? CRL_FACTOR : PARSED_FACTOR);
        }
        return bytes;
    }

    Set<String> chunks() {
        return files.values().stream().flatMap(file -> file.chunks().stream()).collect(Collectors.toSet());
    }
}
