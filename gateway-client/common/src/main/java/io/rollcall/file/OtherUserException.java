package io.rollcall.file;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.rollcall.text.ShellWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Thrown if {@link RootGuard} or {@link OwnerGuard} refuses a path. */
public final class OtherUserException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String switchUser;

    OtherUserException(Path path, int userId, int groupId) {
        String user = Integer.toUnsignedString(userId);
        // The error message suggests a command that reruns the program as the file's owner, normally with the file's
        // group. After "chown USER", however, the file may still have root's group, which the program must not get. In
        // that case, use the user ID as the group ID.
        String group = groupId == 0 ? user : Integer.toUnsignedString(groupId);
        Optional<String> name = ownerName(path, userId);
        problem = path + " belongs to user " + name.orElse(user) + ", who could make "
                + (ProcessUser.IS_ROOT ? "root" : "this program") + " read or overwrite other files";
        // runuser works only for a user who has an account. The user of a container often has none, so setpriv is
        // suggested in that case.
        switchUser = name.map(known -> "runuser -u " + ShellWords.quote(known) + " --")
                .orElse("setpriv --reuid=" + user + " --regid=" + group + " --clear-groups");
    }

    private static Optional<String> ownerName(Path path, int userId) {
        try {
            Map<String, Object> values = Files.readAttributes(path, "unix:uid,owner", NOFOLLOW_LINKS);
            return Optional.ofNullable((UserPrincipal) values.get("owner"))
                    .filter(_ -> Integer.valueOf(userId).equals(values.get("uid")))
                    .map(UserPrincipal::getName)
                    .filter(name -> !name.equals(Integer.toString(userId)));
        } catch (IOException deletedMeanwhile) {
            return Optional.empty();
        }
    }

    @Override
    public String getMessage() {
        return problem + "; use a path that belongs to " + (ProcessUser.IS_ROOT ? "root" : "you")
                + ", or run this program as that user";
    }

    /**
     * Returns the message, followed by a shell command with which root can run the program as the path's owner.
     *
     * @param arguments the program's arguments, without secrets
     */
    public String withCommand(String program, List<String> arguments) {
        if (!ProcessUser.IS_ROOT) {
            return getMessage();
        }
        return getMessage() + ": " + switchUser + " " + program + " "
                + arguments.stream().map(ShellWords::quote).collect(Collectors.joining(" "));
    }
}
