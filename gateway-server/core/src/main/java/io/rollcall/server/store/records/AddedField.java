package io.rollcall.server.store.records;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a nullable component that {@link StoredRecords} of an earlier release lack. It is null when such a record is
 * read, so null must mean what that release did.
 *
 * <p>Any other missing field counts as damage, even if it is nullable, because it may have held a revocation (D3).
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface AddedField {}
