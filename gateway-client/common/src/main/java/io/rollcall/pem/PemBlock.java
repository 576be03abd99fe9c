package io.rollcall.pem;

import io.rollcall.text.InputText;
import java.io.CharConversionException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One block of a PEM file (RFC 7468 §2). Text outside the blocks is skipped, such as the output of
 * {@code openssl x509 -text}, and so are lines that start with {@code #}. A block need not start on its own line,
 * because files are often joined without a line break.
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
 */
record PemBlock(String label, int line, String body) {
    /** Also matches a boundary whose hyphens an editor has changed, so that its block is refused instead of skipped. */
    private static final Pattern BOUNDARY =
            Pattern.compile("[-\u2010-\u2015]{2,5}(BEGIN|END) ([A-Z0-9][A-Z0-9 .#+/]{0,63})[-\u2010-\u2015]{0,5}");

    private static final Pattern COMMENT = Pattern.compile("(?<![^\\r\\n])[ \\t\uFEFF]*+#[^\\r\\n]*+");

    /** A line of an encoded DER object. Outside a block, it shows that the boundaries were changed beyond recognition. */
    private static final Pattern ENCODED_OBJECT = Pattern.compile("M[A-Za-z0-9+/]{59}");

    private static final Pattern LINE_BREAK = Pattern.compile("\r\n?|\n");
    private static final Pattern WHITE_SPACE = Pattern.compile("\\s+", Pattern.UNICODE_CHARACTER_CLASS);

    /** What a block holds. A file may combine a certificate with its key, but no other kinds. */
    enum Kind {
        CERTIFICATE,
        REVOCATION_LIST,
        KEY,
        OTHER
    }

    /**
     * Returns all blocks in file order, in linear time.
     *
     * @throws PemException if the content is not UTF-8, or if a BEGIN or END line lacks its counterpart
     */
    static List<PemBlock> all(byte[] content) throws PemException {
        String text = COMMENT.matcher(decode(content)).replaceAll("");
        List<PemBlock> blocks = new ArrayList<>();
        Matcher boundary = BOUNDARY.matcher(text);
        int line = 1;
        int counted = 0;
        int end = 0;
        while (boundary.find()) {
            line += lineBreaks(text, counted, boundary.start());
            counted = boundary.start();
            PemBlock block = new PemBlock(boundary.group(2), line, "");
            if (!boundary.group().equals("-----BEGIN " + block.label + "-----")) {
                throw block.damaged(
                        boundary.group(1).equals("END") ? "has no BEGIN line" : "needs five hyphens around its name");
            }
            requireNoObject(text, end, boundary.start());
            int start = boundary.end();
            if (!boundary.find() || !boundary.group().equals("-----END " + block.label + "-----")) {
                throw block.damaged("has no END line");
            }
            blocks.add(new PemBlock(block.label, line, text.substring(start, boundary.start())));
            end = boundary.end();
        }
        if (!blocks.isEmpty()) {
            requireNoObject(text, end, text.length());
        }
        return blocks;
    }

    private static void requireNoObject(String text, int from, int to) throws PemException {
        Matcher object = ENCODED_OBJECT.matcher(text).region(from, to);
        if (object.find()) {
            throw new PemException("is damaged: the block around line " + (1 + lineBreaks(text, 0, object.start()))
                    + " has no valid BEGIN line; check its hyphens, spaces and capitals");
        }
    }

    private static int lineBreaks(String text, int from, int to) {
        return (int) LINE_BREAK.matcher(text).region(from, to).results().count();
    }

    private static String decode(byte[] content) throws PemException {
        try {
            return InputText.decode(content);
        } catch (CharConversionException e) {
            boolean isDer = content[0] == '0'; // The tag of a sequence
            throw new PemException(isDer ? "is DER, but must be PEM" : InputText.NOT_UTF8, e);
        }
    }

    Kind kind() {
        return switch (label) {
            // "X509 CERTIFICATE" is a legacy label (RFC 7468 §5.1). A "PKCS7" block can contain several certificates.
            case "CERTIFICATE", "X509 CERTIFICATE", "PKCS7" -> Kind.CERTIFICATE;
            case "X509 CRL", "CRL" -> Kind.REVOCATION_LIST;
            default -> label.endsWith("PRIVATE KEY") || label.endsWith(" PARAMETERS") ? Kind.KEY : Kind.OTHER;
        };
    }

    /** Refuses a block of any other kind, because the file's author may expect that it has an effect. */
    static void requireOnly(List<PemBlock> blocks, Set<Kind> kinds, String expected) throws PemException {
        for (PemBlock block : blocks) {
            if (!kinds.contains(block.kind())) {
                throw new PemException("contains " + block + ", which cannot be used as a " + expected);
            }
        }
    }

    /**
     * Returns the decoded body.
     *
     * @throws PemException if it is not valid base64
     */
    byte[] der() throws PemException {
        try {
            return Base64.getDecoder().decode(WHITE_SPACE.matcher(body).replaceAll(""));
        } catch (IllegalArgumentException _) {
            throw damaged("is not valid base64");
        }
    }

    PemException damaged(String problem) {
        return new PemException("is damaged: " + this + " " + problem);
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

    /** Omits the body, which may be a secret. */
    @Override
    public String toString() {
        return "the block '" + label + "' at line " + line;
    }
}
