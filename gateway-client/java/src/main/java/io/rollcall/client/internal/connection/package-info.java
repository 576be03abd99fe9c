/**
 * Makes calls to the gateways. {@code RetryingCalls} enforces a call's deadline, and retries a failed call at other
 * addresses. {@code ChannelPool} selects the address, and {@code ServerChannel} holds the connection that a
 * {@code Dialer} has set up. {@code Replies} and {@code Failures} convert the results to the types of the API.
 */
@NullMarked
package io.rollcall.client.internal.connection;

import org.jspecify.annotations.NullMarked;
