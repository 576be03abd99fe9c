import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/**
 * Generates the completion scripts of both programs, and their man pages as AsciiDoc. The release profile runs this
 * file from source, so the class is not shipped.
 */
final class CommandDocumentation {
    private static final int UNLIMITED_WIDTH = 10_000;

    private CommandDocumentation() {}

    /** The arguments are the directories for the completion scripts and for the man pages. */
    public static void main(String... arguments) throws IOException {
        Path completions = Files.createDirectories(Path.of(arguments[0]));
        Path pages = Files.createDirectories(Path.of(arguments[1]));
        for (CommandLine program :
                List.of(io.rollcall.server.app.command.Main.commandLine(), io.rollcall.cli.Main.commandLine())) {
            String name = program.getCommandName();
            Files.writeString(completions.resolve(name), AutoComplete.bash(name, program));
            // A line break in the synopsis can separate a pair of formatting marks, so leave the wrapping to man.
            program.setUsageHelpAutoWidth(false).setUsageHelpWidth(UNLIMITED_WIDTH);
            ManPageGenerator.generateManPage(pages.toFile(), null, new boolean[0], true, program.getCommandSpec());
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(pages)) {
            for (Path page : files) {
                Files.writeString(page, polish(Files.readString(page)));
            }
        }
    }

    private static String polish(String page) {
        return page
                // The headings of --help end with a colon.
                .replaceAll("(?m)^(== .*):$", "$1")
                // List each subcommand by the name of its page, as git(1) does.
                .replaceAll("xref:([a-z-]+)\\.adoc\\[[^]]*]", "*$1*(1)")
                // For some options, picocli writes *--name*_=VALUE_, whose bold text AsciiDoc does not recognize.
                .replace("*_=", "*=_");
    }
}
