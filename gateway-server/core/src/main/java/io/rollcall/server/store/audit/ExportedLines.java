package io.rollcall.server.store.audit;

import io.rollcall.file.InputLimit;
import io.rollcall.server.store.audit.AuditSource.TextConsumer;
import io.rollcall.text.InputText;
import java.io.ByteArrayOutputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;

/** Splits an exported audit log into lines. Unlike {@code BufferedReader}, it limits the length of a line. */
final class ExportedLines {
    /** The longest records are checkpoints, with about 150 bytes for each namespace. */
    private static final InputLimit LINE_LIMIT = InputLimit.ofMib(16);

    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final Path file;
    private long number = 1;

    private ExportedLines(Path file) {
        this.file = file;
    }

    /** @throws IOException if the stream fails, or if a line is too long or is not UTF-8 */
    static void forEach(InputStream in, Path file, TextConsumer consumer) throws IOException {
        ExportedLines lines = new ExportedLines(file);
        byte[] buffer = new byte[1 << 16];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            int start = 0;
            for (int i = 0; i < count; i++) {
                if (buffer[i] == '\n') {
                    lines.append(buffer, start, i);
                    consumer.accept(lines.take());
                    start = i + 1;
                }
            }
            lines.append(buffer, start, count);
        }
        if (lines.line.size() > 0) {
            consumer.accept(lines.take());
        }
    }

    private void append(byte[] buffer, int start, int end) throws IOException {
        if (line.size() + end - start > LINE_LIMIT.bytes()) {
            throw new IOException("line " + number + " of " + file + " is " + LINE_LIMIT.exceeded());
        }
        line.write(buffer, start, end - start);
    }

    private String take() throws IOException {
        try {
            String text = InputText.decode(line.toByteArray());
            line.reset();
            number++;
            return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
        } catch (CharConversionException e) {
            throw new IOException("line " + number + " of " + file + " " + e.getMessage(), e);
        }
    }
}
