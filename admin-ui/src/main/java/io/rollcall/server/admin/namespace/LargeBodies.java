package io.rollcall.server.admin.namespace;

import io.javalin.http.Handler;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Ensures that only one request with a large body is processed at a time. A document can come with a large certificate
 * revocation list. Applying it briefly needs many times the request's size in memory, and the console's memory budget
 * does not account for that.
 */
final class LargeBodies {
    private static final int LARGE_BODY_BYTES = 256 << 10;
    private static final Lock TURN = new ReentrantLock(true);

    private LargeBodies() {}

    /** Runs the handler at once if the request's body is small, and otherwise in its turn. */
    static Handler ifLarge(Handler handler) {
        Handler large = inTurn(handler);
        return ctx -> (ctx.bodyAsBytes().length < LARGE_BODY_BYTES ? handler : large).handle(ctx);
    }

    /** Like {@link #ifLarge}, for a handler that may also load a large stored file. */
    static Handler inTurn(Handler handler) {
        return ctx -> {
            TURN.lock();
            try {
                handler.handle(ctx);
            } finally {
                TURN.unlock();
            }
        };
    }
}
