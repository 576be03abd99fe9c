package io.rollcall.cli;

import picocli.CommandLine.IVersionProvider;

/** Provides the output of {@code --version}. */
final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {"rollcall " + io.rollcall.process.Version.current()};
    }
}
