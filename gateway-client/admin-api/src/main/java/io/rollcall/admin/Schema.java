package io.rollcall.admin;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** What a field's Java type does not say about its values. For a map, it applies to the map's values. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Schema {
    /** The name of a schema that is written by hand in {@code openapi.yaml}, such as {@code Duration}. */
    String ref() default "";

    /** The values that this version sends. */
    String[] values() default {};

    /** The regular expression that a string matches. */
    String pattern() default "";

    /** The inclusive minimum of a number, or of the length of a string or a list. The gateway checks it for a number. */
    long min() default Long.MIN_VALUE;

    /** The inclusive maximum, like {@link #min}. */
    long max() default Long.MAX_VALUE;
}
