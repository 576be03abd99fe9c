package io.rollcall.server.base.system;

/** The version of the gateway. */
public final class Version {
    private Version() {}

    /** Returns the version from the jar manifest, or {@code dev} when running from a class directory. */
    public static String current() {
        String version = Version.class.getPackage().getImplementationVersion();
        return version == null ? "dev" : version;
    }
}
