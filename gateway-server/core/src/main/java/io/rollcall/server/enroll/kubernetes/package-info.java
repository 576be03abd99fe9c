/** The verification of Kubernetes service account tokens, and the signing keys of the clusters that issue them. */
@NullMarked
package io.rollcall.server.enroll.kubernetes;

import org.jspecify.annotations.NullMarked;
