package io.rollcall.pem;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One block of a PEM file (RFC 7468 §2). Everything outside the blocks is skipped, such as comments, a byte order mark
 * or the output of {@code openssl x509 -text}.
 *
 * <pre>
 *   subject=CN = alpha                  skipped
 *   -----BEGIN CERTIFICATE-----         label: CERTIFICATE, line 2
 *   MIIB…                               body
 *   -----END CERTIFICATE-----
 * </pre>
 *
 * @param line the 1-based line number of the BEGIN line
 * @param body the undecoded text between the BEGIN and END lines
 * @param isClosed whether the block has an END line
 */
record PemBlock(String label, int line, String body, boolean isClosed) {
    private static final Pattern BEGIN = Pattern.compile("(?m)^[ \\t]*-----BEGIN ([A-Z0-9][A-Z0-9 .#+/-]*?)-----");
    private static final Pattern WHITE_SPACE = Pattern.compile("\\s+");

    /** Returns all blocks in file order, including blocks with unknown labels. */
    static List<PemBlock> all(byte[] content) {
        String text = text(content);
        List<PemBlock> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int from = 0;
        int line = 1;
        int counted = 0;
        while (begin.find(from)) {
            line += countNewlines(text, counted, begin.start());
            counted = begin.start();
            String label = begin.group(1);
            String boundary = "-----END " + label + "-----";
            int end = text.indexOf(boundary, begin.end());
            blocks.add(new PemBlock(label, line, end < 0 ? "" : text.substring(begin.end(), end), end >= 0));
            from = end < 0 ? begin.end() : end + boundary.length();
        }
        return blocks;
    }

    private static int countNewlines(String text, int from, int to) {
        return (int) text.substring(from, to).chars().filter(c -> c == '\n').count();
    }

    /**
     * Converts a file's bytes to text. The content is read as UTF-16 if it starts with a UTF-16 byte order mark, which
     * some Windows tools write. Content without that mark is read as one byte per character.
     */
    private static String text(byte[] content) {
        int first = content.length < 2 ? 0 : ((content[0] & 0xFF) << 8) | (content[1] & 0xFF);
        Charset charset = first == 0xFEFF || first == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.ISO_8859_1;
        String text = new String(content, charset);
        String utf8Bom = "\u00EF\u00BB\u00BF";
        return text.startsWith(utf8Bom) ? text.substring(utf8Bom.length()) : text;
    }

    /**
     * Returns the decoded body.
     *
     * @throws PemException if the block has no END line or is not valid base64
     */
    byte[] der() throws PemException {
        if (!isClosed) {
            throw new PemException("is damaged: the block '" + label + "' at line " + line + " has no END line");
        }
        try {
            return Base64.getDecoder().decode(WHITE_SPACE.matcher(body).replaceAll(""));
        } catch (IllegalArgumentException e) {
            throw new PemException("is damaged: the block '" + label + "' at line " + line + " is not valid base64", e);
        }
    }

    /**
     * Returns a suffix for an error message that lists the labels of the given blocks, such as "; found CERTIFICATE".
     * Returns an empty string if there are no blocks.
     */
    static String describeLabels(List<PemBlock> blocks) {
        List<String> labels =
                blocks.stream().map(PemBlock::label).distinct().limit(5).toList();
        return labels.isEmpty() ? "" : "; found " + String.join(", ", labels);
    }
}
