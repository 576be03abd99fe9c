package io.rollcall.process;

import java.io.File;

/**
 * The program's side of the class-data archives that {@code class-archives.sh} keeps. The launcher has the JVM list the
 * classes that it loads, and archives that list only if the program reports that it has done its usual work.
 */
public final class ClassCache {
    private ClassCache() {}

    /**
     * Reports that the classes for one kind of work have been loaded. Has no effect unless the launcher waits for that.
     *
     * @param kind {@code admin}, {@code node} or {@code gateway}
     */
    public static void markLoaded(String kind) {
        String entry = System.getProperty("rollcall.classCache");
        if (entry != null) {
            // If this fails, the launcher discards the list, and the next run tries again.
            boolean _ = new File(entry, kind).mkdir();
        }
    }
}
