/** The HTTPS port on which nodes enroll and renew their credentials. */
@NullMarked
package io.rollcall.server.api.enroll;

import org.jspecify.annotations.NullMarked;
