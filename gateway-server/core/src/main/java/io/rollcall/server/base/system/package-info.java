/** Access to the operating system and the process: files and their permissions, limits and native libraries. */
@NullMarked
package io.rollcall.server.base.system;

import org.jspecify.annotations.NullMarked;
