package io.rollcall.server.admin.auth;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.javalin.http.Context;
import io.javalin.http.UnauthorizedResponse;
import io.rollcall.server.access.https.limits.Requester.Payer;
import io.rollcall.server.admin.account.Account;
import io.rollcall.server.admin.account.Accounts;
import io.rollcall.server.admin.account.SignIns;
import io.rollcall.server.admin.account.TokenOwner;
import io.rollcall.server.admin.auth.oidc.OidcUser;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.base.system.Secrets;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.Conflicts;
import io.rollcall.server.tenant.change.Creator;
import java.io.IOException;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the sessions of signed-in users, at most 20 per user and 1,000 in total. A session ends after 30 minutes
 * without user activity, 12 hours after sign-in, or when its account changes. Sessions survive a restart. Thread-safe.
 *
 * <p>Users can sign in even while the store is unwritable, so that they can investigate the problem. A session created
 * during that time exists only in memory and is lost on restart.
 */
public final class Sessions implements SignIns {

    /**
     * The prefix that distinguishes the subjects of OIDC users from local account names. Prefixed names are stored in
     * sessions and in the audit log.
     */
    static final String OIDC_USER_PREFIX = "oidc/";

    static final Duration IDLE_TIMEOUT = Duration.ofMinutes(30);
    static final Duration MAX_LIFETIME = Duration.ofHours(12);

    /** The minimum time between two updates of a session's last-use time. Each update writes to disk. */
    private static final Duration TOUCH_INTERVAL = Duration.ofMinutes(1);

    private static final int MAX_SESSIONS = 1_000;

    /** The per-user limit prevents one user from evicting the sessions of other users by signing in repeatedly. */
    private static final int MAX_SESSIONS_PER_USER = 20;

    private static final Comparator<StoredSession> BY_LAST_USE = Comparator.comparing(StoredSession::used);

    private final StoredRecords<StoredSession> sessions;
    private final Accounts accounts;
    private final String oidcVersion;
    private final Tenants tenants;
    private final SecureRandom random;
    private final Clock clock;

    /**
     * @param oidcVersion a hash of the OIDC settings, or empty if OIDC is not configured; OIDC sessions that were
     *     created with a different hash are invalid
     * @throws IOException if the store is unreadable or corrupt
     */
    public Sessions(
            RecordStore store, Accounts accounts, String oidcVersion, Tenants tenants, SecureRandom random, Clock clock)
            throws IOException {
        this.sessions = new StoredRecords<>(store, RecordStore.Kind.SESSION, StoredSession.class);
        this.accounts = accounts;
        this.oidcVersion = oidcVersion;
        this.tenants = tenants;
        this.random = random;
        this.clock = clock;
    }

    /**
     * A session with its timestamps. This record is stored as JSON, so renaming a component changes the stored format.
     *
     * @param used the time of the user's last request, accurate to one minute
     */
    private record StoredSession(BrowserSession session, Instant began, Instant used) {}

    /**
     * Creates a session for an account.
     *
     * @return the value of the session cookie, or empty if the account has changed since it was read, for example
     *     because its password was reset while the old password was being checked
     */
    Optional<String> begin(Account account) {
        String csrf = Secrets.generate(random);
        return begin(id -> new BrowserSession(
                id, account.name(), csrf, account.access(), account.version(), account.hasOneTimePassword(), null));
    }

    /**
     * Creates a session for an OIDC user, who has no console account.
     *
     * <p>The user may have just signed in from another tab of the same browser. Tabs share their cookies, so the new
     * session cookie overwrites the earlier one. In that case, the new session replaces the earlier session and
     * inherits its CSRF token, so that the forms in both tabs keep working.
     *
     * @return the value of the session cookie
     */
    synchronized String begin(OidcUser user, RoleBindings access, String browser) {
        String name = nameOf(user);
        Optional<BrowserSession> replaced = sessions.all().stream()
                .map(StoredSession::session)
                .filter(session -> session.user().equals(name) && session.isFromBrowser(browser))
                .findFirst();
        replaced.ifPresent(this::end);
        BrowserSession.Oidc oidc = new BrowserSession.Oidc(
                user.displayName(),
                browser,
                user.signOutUri().map(URI::toString).orElse(null));
        String csrf = replaced.map(BrowserSession::csrf).orElseGet(() -> Secrets.generate(random));
        return begin(id -> new BrowserSession(id, name, csrf, access, oidcVersion, false, oidc))
                .orElseThrow();
    }

    /** Returns whether the name is that of an OIDC user, who has no console account. */
    public static boolean isOidcUser(String user) {
        return user.startsWith(OIDC_USER_PREFIX);
    }

    /** Returns the name that identifies an OIDC user in sessions, limits and the audit log. */
    static String nameOf(OidcUser user) {
        return OIDC_USER_PREFIX + user.subject();
    }

    private Optional<String> begin(Function<String, BrowserSession> factory) {
        String cookie = Secrets.generate(random);
        BrowserSession session = factory.apply(Secrets.fingerprint(cookie));
        evict(session.user());
        Instant now = clock.instant();
        return sessions.replaceBestEffort(session.id(), null, new StoredSession(session, now, now), conditions(session))
                ? Optional.of(cookie)
                : Optional.empty();
    }

    /**
     * Returns the identity under which a session's changes are written. They fail if the user's account has changed
     * since the sign-in. An OIDC user has no account, so that user's changes fail once the session has been ended.
     */
    Administrator administrator(BrowserSession session) {
        String displayName = session.hasPassword() ? null : session.displayName();
        Optional<Account> account = accounts.find(session.user());
        Stream<Creator> grantors = account.stream().flatMap(Account::creators);
        List<Change> conditions = session.hasPassword()
                ? conditions(session)
                : List.of(sessions.condition(session.id(), latest -> isValidFor(latest, session)));
        return new Administrator(
                Creator.ofUser(session.user(), account.map(Account::id).orElse(null), displayName, grantors),
                conditions,
                null,
                displayName);
    }

    /** Returns the conditions that make a write to the store fail if the user's account has changed since sign-in. */
    private List<Change> conditions(BrowserSession session) {
        return session.hasPassword() ? List.of(accounts.hasVersion(session.user(), session.version())) : List.of();
    }

    /** Returns the session for this cookie and resets its idle timer. */
    Optional<BrowserSession> use(@Nullable String cookie) {
        Optional<StoredSession> found = find(cookie);
        Instant now = clock.instant();
        found.filter(stored -> !now.isBefore(stored.used().plus(TOUCH_INTERVAL)))
                .ifPresent(stored -> resetIdleTimer(stored, now));
        return found.map(StoredSession::session);
    }

    /** Updates the session's last-use time, unless a concurrent request has updated or ended the session. */
    private void resetIdleTimer(StoredSession stored, Instant now) {
        sessions.replaceBestEffort(
                stored.session().id(), stored, new StoredSession(stored.session(), stored.began(), now), List.of());
    }

    /**
     * Returns the session for this cookie without resetting its idle timer. Used for requests that an open page sends
     * automatically.
     */
    Optional<BrowserSession> peek(@Nullable String cookie) {
        return find(cookie).map(StoredSession::session);
    }

    /**
     * Returns whether the session is still valid. A session becomes invalid when it is ended, when it expires, or when
     * the user's account changes. An OIDC user's session also becomes invalid when the OIDC settings change.
     */
    boolean isValid(BrowserSession session) {
        return sessions.get(session.id())
                .filter(stored -> isValidFor(stored, session))
                .isPresent();
    }

    /**
     * Returns whether the stored session is valid, and still has the same roles as {@code seen}, which is the copy that
     * a request read when it started. The roles are compared because open event streams and running requests must stop
     * if their session loses a role.
     */
    private boolean isValidFor(StoredSession stored, BrowserSession seen) {
        return isValid(stored) && stored.session().access().equals(seen.access());
    }

    /** Ends a session, even if a concurrent request updates the session's last-use time. */
    void end(BrowserSession session) {
        Optional<StoredSession> stored;
        do {
            stored = sessions.get(session.id());
        } while (stored.isPresent() && !remove(stored.get()));
    }

    /**
     * Removes the role in a deleted namespace from every session that has one. The sessions themselves stay open.
     *
     * <p>Ending them would be open to abuse. An OIDC user whose group is mapped to this namespace receives the role
     * again at each sign-in, even while the namespace does not exist. A team could therefore sign that user out again
     * and again by creating and deleting the namespace.
     */
    public void removeRoles(String namespace, List<Change> conditions) throws IOException {
        for (StoredSession stored : sessions.matching(
                        it -> it.session().access().hasRoleIn(namespace))
                .values()) {
            BrowserSession reduced = stored.session().withoutRoleIn(namespace);
            sessions.replace(
                    reduced.id(), stored, new StoredSession(reduced, stored.began(), stored.used()), conditions);
        }
    }

    @Override
    public SignIn of(Context ctx) {
        BrowserSession session = BrowserSession.of(ctx);
        StoredSession stored = sessions.get(session.id()).orElseThrow(Sessions::ended);

        if (session.hasPassword()) {
            Account account = accounts.find(session.user()).orElseThrow(Sessions::ended);
            return new SignIn(TokenOwner.of(account), RoleBindings.NONE, Optional.empty());
        }
        TokenOwner owner =
                new TokenOwner(TokenOwner.Type.OIDC_USER, session.user(), oidcVersion, session.displayName());
        return new SignIn(owner, session.access(), Optional.of(stored.began().plus(MAX_LIFETIME)));
    }

    @Override
    public Map<String, String> oidcUsers() {
        Map<String, String> users = new HashMap<>();
        sessions.matching(stored -> !stored.session().hasPassword() && isValid(stored))
                .forEach((_, stored) ->
                        users.put(stored.session().user(), stored.session().displayName()));
        return users;
    }

    private static UnauthorizedResponse ended() {
        return new UnauthorizedResponse("Your session has ended. Sign in again.");
    }

    @Override
    public void endAllOf(String user, List<Change> conditions) throws IOException {
        // An active user's request may update a session's time of last use first.
        Conflicts.retry(() -> {
            sessions.removeAll(stored -> stored.session().user().equals(user), conditions);
            return user;
        });
    }

    private boolean remove(StoredSession stored) {
        return sessions.replaceBestEffort(stored.session().id(), stored, null, List.of());
    }

    private Optional<StoredSession> find(@Nullable String cookie) {
        return cookie == null
                ? Optional.empty()
                : sessions.get(Secrets.fingerprint(cookie)).filter(this::isValid);
    }

    private boolean isValid(StoredSession stored) {
        BrowserSession session = stored.session();
        return !isExpired(stored) && version(session.user()).equals(session.version());
    }

    private boolean isExpired(StoredSession stored) {
        Instant now = clock.instant();
        return !now.isBefore(stored.used().plus(IDLE_TIMEOUT))
                || !now.isBefore(stored.began().plus(MAX_LIFETIME));
    }

    /**
     * Returns the version that a session of this user must have to be valid. For an OIDC user, this is the hash of the
     * OIDC settings. For any other user, it is the current version of the user's account. The two kinds of user cannot
     * be confused, because an OIDC user's name contains a slash and an account name cannot.
     */
    private String version(String user) {
        return isOidcUser(user)
                ? oidcVersion
                : accounts.find(user).map(Account::version).orElse("");
    }

    /**
     * Frees capacity before a new session is created for {@code user}. Removes all expired sessions. If the user has
     * reached the per-user limit, evicts that user's least recently used session. If the total limit has been reached,
     * evicts a session of the tenant that has the most sessions.
     *
     * <p>A session also counts as invalid if its {@link #version} differs from that of its account, but this method
     * does not remove it for that reason. The session may have been created at another gateway, after a change to the
     * account that this gateway has not received yet.
     */
    private synchronized void evict(String user) {
        sessions.matching(this::isExpired).values().forEach(this::remove);
        List<StoredSession> own = sessions.all().stream()
                .filter(stored -> stored.session().user().equals(user))
                .toList();
        if (own.size() >= MAX_SESSIONS_PER_USER) {
            end(Collections.min(own, BY_LAST_USE).session());
        }
        List<StoredSession> all = List.copyOf(sessions.all());
        if (all.size() >= MAX_SESSIONS) {
            Comparator<StoredSession> order = busiestFirst(all, Payer::tenant)
                    .thenComparing(busiestFirst(all, payer -> payer))
                    .thenComparing(BY_LAST_USE);
            end(Collections.min(all, order).session());
        }
    }

    /**
     * Returns the order in which sessions are evicted when there are too many. The function {@code group} assigns the
     * sessions to groups, for example by tenant, and the sessions of the largest group are evicted first. A tenant with
     * many users therefore displaces only its own sessions (I4). If a user has roles in several tenants, the session
     * belongs to several groups, and is ranked by the smallest of them.
     */
    private Comparator<StoredSession> busiestFirst(List<StoredSession> all, Function<Payer, Object> group) {
        Multiset<Object> counts = HashMultiset.create();
        all.forEach(stored -> payers(stored).forEach(payer -> counts.add(group.apply(payer))));
        return Comparator.comparingInt((StoredSession stored) -> payers(stored).stream()
                        .map(group)
                        .mapToInt(counts::count)
                        .min()
                        .orElseThrow())
                .reversed();
    }

    private Set<Payer> payers(StoredSession stored) {
        return stored.session().caller(tenants).payers();
    }
}
