package io.rollcall.server.base.identity;

import org.slf4j.spi.LoggingEventBuilder;

/**
 * Something that a log entry can be about, such as a caller. It adds structured fields to the entry that identify it.
 */
public interface LogSubject {
    /** A subject that adds no fields. */
    LogSubject UNKNOWN = entry -> entry;

    /** Adds this subject's fields, such as {@code namespace} and {@code node}, and returns the entry. */
    LoggingEventBuilder addTo(LoggingEventBuilder entry);
}
