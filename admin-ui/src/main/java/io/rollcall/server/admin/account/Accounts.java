package io.rollcall.server.admin.account;

import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.base.system.Secrets;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.Conflicts;
import io.rollcall.server.tenant.change.Creator;
import io.rollcall.server.tenant.change.RandomIds;
import io.rollcall.text.NaturalOrder;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Stores the console's accounts and verifies their passwords. The last account that can manage accounts cannot be
 * removed or demoted. Thread-safe.
 *
 * <p>Any change to an account invalidates its sessions (see {@link Account#version}). A method that changes an account
 * throws {@link WriteConflictException} if the stored account has changed since the caller read it. It also does so if
 * the store does not satisfy one of the write conditions that the caller has passed.
 */
public final class Accounts {

    /** The minimum length of a user-chosen password. */
    public static final int MIN_PASSWORD_LENGTH = 12;

    public static final int MAX_PASSWORD_LENGTH = 200;

    /** The pattern for valid user names. It allows an email address to be used as a name. */
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._@+-]{0,63}");

    private final StoredRecords<Account> accounts;
    private final Tenants tenants;
    private final SecureRandom random;
    private final Clock clock;
    private final PasswordHasher hasher;
    private final FirstAdministrator firstAdministrator;

    /**
     * Loads the accounts, and creates the first administrator if there are none.
     *
     * @param dataDir the directory for the file that holds the first administrator's one-time password
     * @param host the host on which the console listens. Other gateways log it to tell the operator which machine has
     *     the password file.
     * @param initialPassword the first administrator's password, or empty to generate a one-time password
     * @throws IOException if the store or the files are inaccessible or corrupt
     */
    public Accounts(
            RecordStore store,
            Path dataDir,
            String host,
            Optional<InitialPassword> initialPassword,
            Tenants tenants,
            SecureRandom random,
            Clock clock)
            throws IOException {
        this.tenants = tenants;
        this.random = random;
        this.clock = clock;
        hasher = new PasswordHasher(random);
        firstAdministrator = new FirstAdministrator(dataDir, host, initialPassword);
        accounts = new StoredRecords<>(
                store,
                RecordStore.Kind.ACCOUNT,
                Account.class,
                (account, _, _) -> firstAdministrator.accountChanged(account));
        firstAdministrator.prepare(this, random);
    }

    /** Returns whether a password that a user has chosen is neither too short nor too long. */
    public static boolean hasValidLength(String password) {
        return password.length() >= MIN_PASSWORD_LENGTH && password.length() <= MAX_PASSWORD_LENGTH;
    }

    static boolean isValidName(String name) {
        return NAME.matcher(name).matches();
    }

    /** Returns all accounts, sorted by name. */
    public List<Account> all() {
        return accounts.all().stream()
                .sorted(Comparator.comparing(Account::name, NaturalOrder::compare))
                .toList();
    }

    public Optional<Account> find(String name) {
        return accounts.get(name);
    }

    /** Returns a value that a later account of the same name does not have, or empty if there is no such account. */
    public Optional<String> idOf(String name) {
        return find(name).map(account -> Objects.requireNonNullElse(account.id(), "0"));
    }

    /**
     * Returns the account if the password is correct, even if the password {@linkplain #isPasswordExpired has expired}.
     * An unknown name takes as long to check as a wrong password.
     *
     * @param isKnownClient whether a user has signed in from this client before; such clients have their own queue for
     *     password checks, so a flood of other sign-ins does not delay them
     * @throws PasswordHasher.BusyException if too many password checks are in progress
     */
    public Optional<Account> verify(String name, String password, boolean isKnownClient) {
        Optional<Account> account = find(name);
        String hash = account.map(Account::password).orElse("");
        Requester owner = account.map(found -> found.access().caller(name, tenants))
                .orElseGet(() -> Requester.in("(" + name + " is unknown)", name));
        // Run the slow Argon2 check even if the account does not exist, so that the response time does not reveal which
        // accounts exist.
        boolean matches =
                password.length() <= MAX_PASSWORD_LENGTH && hasher.matches(owner, password, hash, isKnownClient);
        return account.filter(_ -> matches || OneTimePassword.matches(password, hash));
    }

    /** Returns whether the password is the user's current one-time password. */
    public boolean isOneTimePassword(String name, String password) {
        // Hash the password even for an unknown name, so that the response time does not reveal which accounts exist.
        return OneTimePassword.matches(
                password, find(name).map(Account::password).orElse(""));
    }

    /**
     * Returns the file that holds the first administrator's one-time password, or empty if that password has been
     * changed.
     */
    public Optional<Path> passwordFile() {
        return firstAdministrator.passwordFile();
    }

    /** Returns whether the account has a one-time password that is too old to sign in with. */
    public boolean isPasswordExpired(Account account) {
        return account.isPasswordExpired(clock.instant());
    }

    /** Returns a write condition that holds as long as the account has the given {@link Account#version}. */
    public Change hasVersion(String name, String version) {
        return accounts.condition(name, account -> account.version().equals(version));
    }

    /**
     * Sets a user-chosen password and returns the updated account.
     *
     * @param version the version that the account had when the user signed in. If the account has changed since then,
     *     the password is not set.
     */
    public Account choosePassword(String name, String version, String password) throws IOException {
        Account old =
                find(name).filter(found -> found.version().equals(version)).orElseThrow(WriteConflictException::new);
        Account changed = new Account(
                name,
                old.id(),
                old.access(),
                hasher.hash(old.access().caller(name, tenants), password),
                Secrets.generate(random),
                old.editVersion(),
                null,
                null,
                old.passwordBy(),
                old.rolesBy());
        accounts.replace(name, old, changed, List.of());
        return changed;
    }

    /** Creates an account and returns its one-time password. */
    String add(String name, RoleBindings access, Administrator by) throws IOException {
        String password = OneTimePassword.generate(random);
        String hash = OneTimePassword.hash(password);
        Account added = edited(name, RandomIds.next(random), access, hash, expiry(hash), null)
                .grantedBy(by.creator(), by.creator());
        accounts.replace(name, null, added, by.conditions());
        return password;
    }

    /** @param location see {@link Account#passwordLocation} */
    void create(String name, RoleBindings access, String hash, @Nullable String location) throws IOException {
        accounts.replace(
                name, null, edited(name, RandomIds.next(random), access, hash, expiry(hash), location), List.of());
    }

    /** Creates an account whose password does not expire and need not be changed. */
    void create(String name, RoleBindings access, InitialPassword password) throws IOException {
        create(name, access, hasher.hash(access.caller(name, tenants), password.text()), null);
    }

    /** Gives an account a new one-time password, and returns that password. */
    String resetPassword(Account account, Administrator by) throws IOException {
        String password = OneTimePassword.generate(random);
        String hash = OneTimePassword.hash(password);
        edit(
                account,
                old -> edited(old.name(), old.id(), old.access(), hash, expiry(hash), null)
                        .grantedBy(by.creator(), old.rolesBy()),
                by.conditions());
        return password;
    }

    /** Replaces the roles and the password at the request of the gateway's host. */
    void reset(Account account, RoleBindings access, String hash) throws IOException {
        edit(account, old -> edited(old.name(), old.id(), access, hash, expiry(hash), null), List.of());
    }

    void setAccess(Account account, RoleBindings access, @Nullable Creator by, List<Change> conditions)
            throws IOException {
        edit(
                account,
                old -> edited(
                                old.name(),
                                old.id(),
                                access,
                                old.password(),
                                old.passwordExpiresAt(),
                                old.passwordLocation())
                        .grantedBy(old.passwordBy(), by),
                conditions);
    }

    /** Removes every account's role in a deleted namespace, which also ends the sessions of those accounts. */
    public void removeRoles(String namespace, List<Change> conditions) throws IOException {
        for (Account account : all()) {
            if (account.access().hasRoleIn(namespace)) {
                setAccess(account, account.access().without(namespace), account.rolesBy(), conditions);
            }
        }
    }

    void remove(Account account, List<Change> conditions) throws IOException {
        edit(account, _ -> null, conditions);
    }

    /** Returns whether the account is the only one that can manage accounts. */
    boolean isLastManager(Account account) {
        return isManager(account) && otherManager(account).isEmpty();
    }

    /**
     * Applies an administrator's change, unless another administrator has changed the account since {@code seen} was
     * read. If the user has merely chosen a new password in the meantime, that is no conflict, and the administrator's
     * change is applied to the updated account.
     */
    private void edit(Account seen, Function<Account, @Nullable Account> edit, List<Change> conditions)
            throws IOException {
        Conflicts.retry(() -> {
            Account old = find(seen.name())
                    .filter(found -> found.editVersion().equals(seen.editVersion()))
                    .orElseThrow(WriteConflictException::new);
            Account changed = edit.apply(old);
            List<Change> required = new ArrayList<>(conditions);
            if (isManager(old) && !isManager(changed)) {
                // The write also requires that another account can still manage accounts. Without this condition, two
                // gateways could each remove one of the last two such accounts at the same time.
                Account remaining = otherManager(old).orElseThrow(WriteConflictException::new);
                required.add(accounts.condition(remaining.name(), Accounts::isManager));
            }
            accounts.replace(old.name(), old, changed, required);
            return old;
        });
    }

    /** Returns an account with a new version, which invalidates the account's sessions and open edit forms. */
    private Account edited(
            String name,
            @Nullable String id,
            RoleBindings access,
            String hash,
            @Nullable Instant passwordExpiresAt,
            @Nullable String location) {
        String version = Secrets.generate(random);
        return new Account(name, id, access, hash, version, version, passwordExpiresAt, location, null, null);
    }

    private @Nullable Instant expiry(String hash) {
        return OneTimePassword.isHash(hash) ? clock.instant().plus(OneTimePassword.LIFETIME) : null;
    }

    private Optional<Account> otherManager(Account account) {
        return all().stream()
                .filter(other -> isManager(other) && !other.name().equals(account.name()))
                .findFirst();
    }

    private static boolean isManager(@Nullable Account account) {
        return account != null && account.access().canManageAccounts();
    }
}
