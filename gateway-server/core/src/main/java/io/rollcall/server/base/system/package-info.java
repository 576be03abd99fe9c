/** Access to the operating system and the process: files and their permissions, limits, native libraries, version. */
@NullMarked
package io.rollcall.server.base.system;

import org.jspecify.annotations.NullMarked;
