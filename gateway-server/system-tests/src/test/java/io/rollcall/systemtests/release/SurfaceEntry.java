package io.rollcall.systemtests.release;

/**
 * One thing that a user's program, script or configuration can rely on. It is one line of {@code surface.txt}.
 *
 * @param kind such as {@code option} or {@code metric}
 * @param name how the changelog must name the entry if it is removed
 * @param place where the name is valid, such as an option's command or a method's signature. It may be empty.
 */
record SurfaceEntry(String kind, String name, String place) {
    static SurfaceEntry parse(String line) {
        String[] parts = line.split(" \\| ", 3);
        return new SurfaceEntry(parts[0], parts[parts.length - 1], parts.length == 3 ? parts[1] : "");
    }

    @Override
    public String toString() {
        return kind + " | " + (place.isEmpty() ? "" : place + " | ") + name;
    }
}
