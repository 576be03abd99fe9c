package io.rollcall.server.base.identity;

import org.slf4j.spi.LoggingEventBuilder;

/** Something that a log entry concerns, such as a caller, and that identifies itself in the entry's fields. */
public interface LogSubject {
    /** A subject that adds no fields. */
    LogSubject UNKNOWN = entry -> entry;

    /** Adds this subject's fields, such as {@code namespace} and {@code node}, and returns the entry. */
    LoggingEventBuilder addTo(LoggingEventBuilder entry);
}
