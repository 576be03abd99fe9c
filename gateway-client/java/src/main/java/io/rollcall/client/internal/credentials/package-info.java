/**
 * Reads and reloads the credential files, and verifies the certificates of gateways and peers.
 */
@NullMarked
package io.rollcall.client.internal.credentials;

import org.jspecify.annotations.NullMarked;
