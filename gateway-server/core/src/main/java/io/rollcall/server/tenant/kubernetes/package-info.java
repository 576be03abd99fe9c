/** The verification of Kubernetes service account tokens, and the signing keys of the clusters that issue them. */
@NullMarked
package io.rollcall.server.tenant.kubernetes;

import org.jspecify.annotations.NullMarked;
