package io.rollcall.adminui.accounts;

import io.rollcall.adminui.ConsoleStore;
import io.rollcall.adminui.StoredRecords;
import io.rollcall.adminui.viewer.Access;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Stores the console's accounts and verifies their passwords. The last account that can manage accounts cannot be
 * removed or demoted. Thread-safe.
 *
 * <p>Any change to an account invalidates its sessions (see {@link Account#version}).
 */
public final class Accounts {

    /** The minimum length of a user-chosen password. */
    public static final int MIN_PASSWORD_LENGTH = 12;

    public static final int MAX_PASSWORD_LENGTH = 200;

    /** The pattern for valid user names. It allows an email address to be used as a name. */
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._@+-]{0,63}");

    private final StoredRecords<Account> accounts;
    private final SecureRandom random;
    private final PasswordHasher hasher;
    private final FirstAdministrator firstAdministrator;

    private Accounts(StoredRecords<Account> accounts, SecureRandom random, FirstAdministrator firstAdministrator) {
        this.accounts = accounts;
        this.random = random;
        this.hasher = new PasswordHasher(random);
        this.firstAdministrator = firstAdministrator;
    }

    /**
     * Loads the accounts, and creates the first administrator if there are none.
     *
     * @param dataDir the directory for the file that holds the first administrator's one-time password
     * @throws IOException if the store or the files are inaccessible or corrupt
     */
    public static Accounts open(ConsoleStore store, Path dataDir, SecureRandom random) throws IOException {
        StoredRecords<Account> accounts = new StoredRecords<>(store, ConsoleStore.Kind.ACCOUNT, Account.class);
        FirstAdministrator firstAdministrator = new FirstAdministrator(dataDir);
        Accounts opened = new Accounts(accounts, random, firstAdministrator);
        firstAdministrator.prepare(opened, random);
        return opened;
    }

    static boolean isValidName(String name) {
        return NAME.matcher(name).matches();
    }

    /** Returns all accounts, sorted by name. */
    public List<Account> all() {
        return accounts.all().stream()
                .sorted(Comparator.comparing(Account::name))
                .toList();
    }

    public Optional<Account> find(String name) {
        return accounts.get(name);
    }

    /**
     * Returns the account if the password is correct. An unknown name takes as long to check as a wrong password.
     *
     * @param isKnownClient whether a user has signed in from this client before; such clients have their own queue for
     *     password checks, so a flood of other sign-ins does not delay them
     * @throws PasswordHasher.BusyException if too many password checks are in progress
     */
    public Optional<Account> verify(String name, String password, boolean isKnownClient) {
        Optional<Account> account = find(name);
        String hash = account.map(Account::password).orElse("");
        // Run the slow Argon2 check even if the account does not exist, so that the response time does not reveal which
        // accounts exist.
        boolean matches = password.length() <= MAX_PASSWORD_LENGTH && hasher.matches(password, hash, isKnownClient);
        return account.filter(found -> matches || OneTimePassword.matches(password, hash));
    }

    /** Returns whether the password is the user's current one-time password. */
    public boolean isOneTimePassword(String name, String password) {
        return find(name)
                .filter(account -> OneTimePassword.matches(password, account.password()))
                .isPresent();
    }

    /**
     * Returns the file that holds the first administrator's one-time password, or empty if that password has been
     * changed.
     */
    public Optional<Path> passwordFile() {
        return firstAdministrator.passwordFile();
    }

    /** Sets a user-chosen password and returns the updated account. */
    public Account choosePassword(String name, String password) throws IOException {
        String hash = hasher.hash(password);
        synchronized (this) {
            Account changed = put(name, requireAccount(name).access(), hash);
            firstAdministrator.passwordChanged(name);
            return changed;
        }
    }

    /**
     * Creates an account, or replaces an existing one. The account gets the given roles and a new one-time password.
     *
     * @return the one-time password
     */
    synchronized String issuePassword(String name, Access access) throws IOException {
        requireRemainingManager(name, access);
        String password = OneTimePassword.generate(random);
        put(name, access, OneTimePassword.hash(password));
        firstAdministrator.passwordChanged(name);
        return password;
    }

    synchronized void setAccess(String name, Access access) throws IOException {
        requireRemainingManager(name, access);
        put(name, access, requireAccount(name).password());
    }

    synchronized void remove(String name) throws IOException {
        if (isLastManager(name)) {
            throw new IllegalStateException("cannot remove the last account that can manage accounts: " + name);
        }
        accounts.remove(name);
        firstAdministrator.passwordChanged(name);
    }

    /** Returns whether the named account is the only one that can manage accounts. Also true if no account can. */
    boolean isLastManager(String name) {
        return all().stream()
                .filter(account -> account.access().canManageAccounts())
                .allMatch(account -> account.name().equals(name));
    }

    /** Creates or replaces an account. The account gets a new version, which invalidates its existing sessions. */
    synchronized Account put(String name, Access access, String hash) throws IOException {
        Account account = new Account(name, access, hash, Secrets.generate(random));
        accounts.put(name, account);
        return account;
    }

    private void requireRemainingManager(String name, Access access) {
        if (!access.canManageAccounts() && isLastManager(name)) {
            throw new IllegalStateException("cannot demote the last account that can manage accounts: " + name);
        }
    }

    private Account requireAccount(String name) {
        return find(name).orElseThrow(() -> new IllegalStateException("the account " + name + " was removed"));
    }
}
