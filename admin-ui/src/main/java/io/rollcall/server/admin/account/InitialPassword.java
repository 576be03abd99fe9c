package io.rollcall.server.admin.account;

import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.system.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;

/** The password that the operator has configured for the first administrator. */
public record InitialPassword(String text) {
    /** @throws IllegalArgumentException if the password breaks the rules; the message does not contain the password */
    public InitialPassword {
        if (!Accounts.hasValidLength(text)) {
            throw new IllegalArgumentException("the password must have " + Accounts.MIN_PASSWORD_LENGTH + " to "
                    + Accounts.MAX_PASSWORD_LENGTH + " characters");
        }
        // Nobody could type a control character into the sign-in form.
        if (text.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("the password must be one line of UTF-8 text");
        }
    }

    /** Returns a random password. */
    public static InitialPassword generate(SecureRandom random) {
        return new InitialPassword(OneTimePassword.generate(random));
    }

    /** Omits the password, so that it cannot end up in a log. */
    @Override
    public String toString() {
        return "InitialPassword";
    }

    /** Reads the configured password. Returns empty if the gateway must generate a one-time password. */
    public static Optional<InitialPassword> of(GatewayConfig config) throws IOException {
        Setting<Optional<Path>> setting = Setting.CONSOLE_ADMIN_PASSWORD_FILE;
        Optional<Path> file = config.get(setting);
        if (file.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new InitialPassword(SmallFile.secret(setting.name(), file.get())));
        } catch (IllegalArgumentException e) {
            throw new IOException(setting + ": in " + file.get() + ", " + e.getMessage(), e);
        }
    }
}
