package io.rollcall.server.api.registry;

import io.rollcall.server.base.error.Refusal;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Base64;

/**
 * The position at which the next page of a GetNodes listing starts.
 *
 * @param lastId the id of the last node on the previous page
 * @param firstRevision the namespace's revision when the first page was read
 */
record PageToken(int lastId, long firstRevision) {
    private static final int BYTES = Integer.BYTES + Long.BYTES;

    String encode() {
        byte[] bytes =
                ByteBuffer.allocate(BYTES).putInt(lastId).putLong(firstRevision).array();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** @throws io.rollcall.server.base.error.RefusedException if the text is not a token produced by {@link #encode} */
    static PageToken decode(String text) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
            PageToken token = new PageToken(bytes.getInt(), bytes.getLong());
            if (!bytes.hasRemaining() && token.lastId >= 0 && token.firstRevision >= 0) {
                return token;
            }
        } catch (IllegalArgumentException | BufferUnderflowException _) {
            throw invalidToken();
        }
        throw invalidToken();
    }

    private static RuntimeException invalidToken() {
        return Refusal.BAD_FIELD.because(
                "page_token: invalid token (expected: the next_page_token of an earlier page)");
    }
}
