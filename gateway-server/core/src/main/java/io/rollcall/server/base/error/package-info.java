/** The reasons for which the gateway refuses a call, and their translation to gRPC statuses. */
@NullMarked
package io.rollcall.server.base.error;

import org.jspecify.annotations.NullMarked;
