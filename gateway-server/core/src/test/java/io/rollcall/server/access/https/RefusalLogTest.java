package io.rollcall.server.access.https;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class RefusalLogTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(RefusalLog.class);
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
    private final TestTicker ticker = new TestTicker();
    private final RefusalLog refusals = new RefusalLog(ticker);

    @BeforeEach
    void captureLog() {
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void releaseLog() {
        logger.detachAppender(appender);
    }

    @Test
    void refusalsOfAuthenticatedCallers_areLoggedOnceAMinute_withTheirCount() {
        refusals.requestCompleted(Requester.ANONYMOUS, 429);
        refusals.requestCompleted(Requester.in("alpha", "served"), 200);
        refusals.requestCompleted(Requester.in("alpha", "first"), 429);
        ticker.advance(Duration.ofSeconds(59));
        refusals.requestCompleted(Requester.in("alpha", "second"), 429);
        ticker.advance(Duration.ofSeconds(1));
        refusals.requestCompleted(Requester.in("beta", "third"), 429);

        assertThat(appender.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .satisfiesExactly(
                        line -> assertThat(line).contains("from first", "(1 such"),
                        line -> assertThat(line).contains("from third", "(3 such"));
    }
}
