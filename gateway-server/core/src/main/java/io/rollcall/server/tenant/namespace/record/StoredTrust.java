package io.rollcall.server.tenant.namespace.record;

import static io.rollcall.server.access.limits.NamespaceBudget.PARSED_FACTOR;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.InputFile;
import io.rollcall.server.store.records.StoredRecords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The stored form of a namespace's {@link ExternalTrust}, which includes files such as its CA bundle and CRL. A CRL may
 * have 4 MiB, but an etcd request only 1.5 MiB, so each file is split into pieces. This record holds the first piece,
 * which is usually the whole file. Any further pieces, called chunks, are stored separately, and this record holds
 * their keys.
 */
public record StoredTrust(Map<String, String> options, Map<String, Content> files) {
    private static final int PART_LENGTH = 128 << 10;

    /** The memory that one piece of a large file uses. The cache holds each piece twice, as an object and as JSON. */
    static final long CHUNK_BYTES = 2L * PART_LENGTH;

    /**
     * The memory, in bytes, for each stored character of a CRL. It covers the two copies in the cache, and the parsed
     * serial numbers.
     */
    private static final long CRL_FACTOR = 3;

    /** A PEM file may hold a CA's key beside its certificate. That key must not reach the store or a backup. */
    private static final Pattern PRIVATE_KEY =
            Pattern.compile("-----BEGIN [A-Z ]*PRIVATE KEY-----(?:[^-]++|-(?!-))*+-----END [A-Z ]*PRIVATE KEY-----");

    /**
     * Matches the private parameters of a JWK (RFC 7518 §6), which must not reach the store. Before a key set is
     * stored, the values of these parameters are removed, but their names are kept. From the names, the gateway can
     * still tell that the key set exposed a private key, so it ignores that key and reports it.
     */
    private static final Pattern JWK_SECRET = Pattern.compile("(\"(?:d|p|q|dp|dq|qi|r|t|k)\"\\s*+:\\s*+\")[\\w+/=-]++");

    /**
     * The stored content of one file, encoded in base64 and split into pieces.
     *
     * @param start the first piece
     * @param chunks the keys under which the remaining pieces are stored. Each key is derived from its piece's content
     */
    public record Content(String start, List<String> chunks) {
        /** Returns a short hash of the content. */
        public String id() {
            return digest(start + chunks);
        }
    }

    /**
     * Refuses a record that contains an option or file that this gateway version does not know. The unknown entry might
     * restrict access, as a CRL or a required issuer does, so ignoring it would be unsafe.
     */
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
            files.put(key, new Content(parts.getFirst(), keys));
        });
        Map<String, String> options = new LinkedHashMap<>(trust.options());
        options.remove(ExternalTrust.FORCE);
        return new StoredTrust(options, files);
    }

    /** Provides the content of a chunk. */
    @FunctionalInterface
    public interface ChunkSource {
        String read(String key) throws IOException;
    }

    /** Reverses {@link #of}. */
    public ExternalTrust load(NamespaceName name, ChunkSource chunks) throws IOException {
        Map<String, InputFile> loaded = new HashMap<>();
        for (Map.Entry<String, Content> file : files.entrySet()) {
            StringBuilder text = new StringBuilder(file.getValue().start());
            for (String key : file.getValue().chunks()) {
                text.append(chunks.read(key));
            }
            byte[] content = Base64.getDecoder().decode(text.toString());
            loaded.put(file.getKey(), new InputFile("the stored " + file.getKey(), () -> content));
        }
        return new ExternalTrust(name, options, loaded);
    }

    /** Returns an ID that is derived from the options and files, and so changes whenever they do. */
    public String id() {
        return digest(StoredRecords.toJson(new StoredTrust(new TreeMap<>(options), new TreeMap<>(files))));
    }

    /**
     * Returns the value of {@code force-replace} that permits an update of this trust despite its regressions. It is a
     * hash of all three, so a line that is left in a definition permits no other regression, even if this trust is stored
     * again later. The prefix {@code trust-} keeps YAML from reading the value as a number.
     *
     * @param regressions the sentences that describe what the update would undo, in any order
     * @param tokenClaims the update's {@code token-claims}, whose values those sentences omit
     */
    public String approvalOf(List<String> regressions, Map<String, String> tokenClaims) {
        return "trust-" + digest(id() + new TreeSet<>(regressions) + new TreeMap<>(tokenClaims));
    }

    private static String digest(String text) {
        return Hashing.sha256().hashUnencodedChars(text).toString().substring(0, 12);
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
