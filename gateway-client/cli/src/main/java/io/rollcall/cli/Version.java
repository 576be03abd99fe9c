package io.rollcall.cli;

import picocli.CommandLine.IVersionProvider;

/** Provides the version from the JAR manifest. */
final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
        String version = Main.class.getPackage().getImplementationVersion();
        return new String[] {"rollcall " + (version == null ? "(development build)" : version)};
    }
}
