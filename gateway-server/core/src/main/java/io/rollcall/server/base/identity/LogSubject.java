package io.rollcall.server.base.identity;

import org.slf4j.spi.LoggingEventBuilder;

/**
 * The subject of a log entry, such as a caller. A subject identifies itself by adding structured fields to the entry.
 */
public interface LogSubject {
    /** A subject that adds no fields. */
    LogSubject UNKNOWN = entry -> entry;

    /** Adds this subject's fields, such as {@code namespace} and {@code node}, and returns the entry. */
    LoggingEventBuilder addTo(LoggingEventBuilder entry);
}
