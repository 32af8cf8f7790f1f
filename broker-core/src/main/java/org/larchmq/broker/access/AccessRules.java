package org.larchmq.broker.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.Wildcards;
import org.larchmq.routing.GroupTopicNames;

/**
 * All users and roles of a broker. Only what a rule grants is allowed. Immutable: a change returns new rules, or throws an
 * {@link IllegalArgumentException} with a sentence for the person who asked for it.
 */
public final class AccessRules {
    /** Rules without users and grants. */
    public static final AccessRules CLOSED = of(List.of(), List.of());

    /** The rules of a new data directory: clients on this machine may do everything. */
    public static final AccessRules FRESH =
            of(List.of(), List.of(new Role(Role.LOOPBACK, List.of(Grant.of("all", "#")))));

    private static final int MAX_USERS = 50_000;
    private static final int MAX_ROLES = 1_000;

    private final Map<String, User> users;
    private final Map<String, Role> roles;
    private final Map<String, User> byAccessKey = new TreeMap<>();
    private final Set<String> foldedUserNames = new HashSet<>();
    private final BindingIndex bindings;
    private final BlockList blocked;

    private AccessRules(Map<String, User> users, Map<String, Role> roles, BlockList blocked) {
        if (users.size() > MAX_USERS || roles.size() > MAX_ROLES) {
            throw new IllegalArgumentException(
                    "a broker has at most " + MAX_USERS + " users and " + MAX_ROLES + " roles; remove some first");
        }
        this.users = users;
        this.roles = roles;
        this.blocked = blocked;
        this.bindings = new BindingIndex(roles.values());
        for (User user : users.values()) {
            foldedUserNames.add(AccessNames.fold(user.name()));
            for (AccessKey key : user.accessKeys()) {
                if (byAccessKey.put(key.id(), user) != null)
                    throw new IllegalArgumentException(
                            "the access key '" + key + "' is given twice; it must identify one user");
            }
        }
    }

    /** Makes rules of users and roles, and adds the built-in roles that are missing. */
    public static AccessRules of(Collection<User> users, Collection<Role> roles) {
        return of(users, roles, BlockList.EMPTY);
    }

    public static AccessRules of(Collection<User> users, Collection<Role> roles, BlockList blocked) {
        Map<String, Role> allRoles = new TreeMap<>();
        for (String name : List.of(Role.EVERYBODY, Role.LOOPBACK, "viewer", "operator", "admin")) {
            allRoles.put(name, new Role(name, List.of()));
        }
        for (Role role : roles) allRoles.put(role.name(), role);
        Map<String, User> allUsers = new TreeMap<>();
        for (User user : users) allUsers.put(user.name(), user);
        AccessRules rules = new AccessRules(allUsers, allRoles, blocked);
        for (User user : users) rules.checkRoles(user);
        return rules;
    }

    /** Returns the users, sorted by name. */
    public Collection<User> users() {
        return Collections.unmodifiableCollection(users.values());
    }

    /** Returns the roles, sorted by name. */
    public Collection<Role> roles() {
        return Collections.unmodifiableCollection(roles.values());
    }

    public BlockList blocked() {
        return blocked;
    }

    public Optional<User> findUserByAccessKey(String id) {
        return Optional.ofNullable(byAccessKey.get(id));
    }

    public Optional<User> findUser(String name) {
        return Optional.ofNullable(users.get(name));
    }

    /** @throws IllegalArgumentException when there is no such user */
    public User user(String name) {
        User user = users.get(name);
        if (user != null) return user;
        throw new IllegalArgumentException("there is no user '" + name + "'; `larchmq user list` shows the users");
    }

    /** @throws IllegalArgumentException when there is no such role */
    public Role role(String name) {
        Role role = roles.get(name);
        if (role != null) return role;
        throw new IllegalArgumentException("there is no role '" + name
                + "'; `larchmq role list` shows the roles, and `larchmq role add` adds one");
    }

    // ---- questions

    /** Whether a local user has this name, in any spelling that a directory would treat as equal. */
    public boolean isLocalName(String name) {
        return foldedUserNames.contains(AccessNames.fold(name));
    }

    public boolean hasBindings() {
        return !bindings.isEmpty();
    }

    public boolean hasBindings(Identity.Source source) {
        return bindings.has(source);
    }

    /** Returns the sorted names of the roles that are bound to an identity's groups. See also {@link #refusalOf}. */
    public Set<String> boundRoles(Identity identity) {
        return bindings.rolesOf(identity);
    }

    /** Whether one of these CAs is blocked. As with a bound CA, its certificates then replace no local user's password. */
    public boolean hasBlockedCa(Set<String> subjects) {
        return subjects.stream().anyMatch(subject -> blocked.contains(Identity.Source.CA + ":" + subject));
    }

    /** Says why these rules do not admit an external identity, which then has no role at all. Empty if they do. */
    public Optional<String> refusalOf(Identity identity) {
        if (!identity.isExternal() || !givenRoles(identity).isEmpty()) return Optional.empty();
        String who = identity.source().name() + " user '" + identity.user() + "'";
        if (blocked.contains(identity.user()))
            return Optional.of(who + " is blocked; an administrator can lift that with `larchmq user unblock`");
        if (identity.source() == Identity.Source.CA && !isLocalName(identity.user())) {
            return Optional.of("no role is bound to the CA of user '" + identity.user()
                    + "'; an administrator can bind one with `larchmq role bind ROLE ca:SUBJECT`");
        }
        if (identity.groups().isEmpty() && !isLocalName(identity.user())) {
            return Optional.of(
                    who + " is in no group that is bound to a role, and the broker sees no other group either;"
                            + " an administrator can check the memberships and "
                            + (identity.source() == Identity.Source.LDAP
                                    ? "security.ldap.groupBase"
                                    : "security.oidc.groupsClaim")
                            + ", and then use `larchmq role bind`");
        }
        return Optional.of(
                isLocalName(identity.user())
                        ? who
                                + " has the name of a local user; log in as the local user, or have it removed with `larchmq user remove`"
                        : who
                                + " is in no group that is bound to a role; an administrator can bind one with `larchmq role bind ROLE "
                                + identity.source() + ":GROUP`");
    }

    /** Returns the highest console role of a local user. */
    public ConsoleRole consoleRole(String user) {
        return consoleRole(Identity.local(user));
    }

    /** Returns the highest console role of a local or external caller. */
    public ConsoleRole consoleRole(Caller caller) {
        return consoleRole(caller.identity());
    }

    private ConsoleRole consoleRole(Identity identity) {
        if (identity.user().equals(Caller.OWNER)) return ConsoleRole.ADMIN;
        ConsoleRole highest = ConsoleRole.NONE;
        for (String name : givenRoles(identity)) {
            ConsoleRole role = ConsoleRole.named(name);
            if (role.includes(highest)) highest = role;
        }
        return highest;
    }

    /** Like {@link #allows}, for a name whose wildcard characters are literal. */
    public boolean allowsLiteral(Caller caller, Permission permission, DestinationKind kind, String name) {
        return caller.user().equals(Caller.OWNER) || matchLiteral(caller, permission, kind, name) != null;
    }

    /**
     * Whether a caller may do something to a destination; {@link #decide} also says why. Reading or managing a topic pattern
     * takes one grant that covers all topics it can match.
     */
    public boolean allows(Caller caller, Permission permission, DestinationKind kind, String name) {
        return caller.user().equals(Caller.OWNER) || match(caller, permission, kind, name) != null;
    }

    /** Decides whether a caller may do something to a destination, and says why. */
    public Ruling decide(Caller caller, Permission permission, DestinationKind kind, String name) {
        if (caller.user().equals(Caller.OWNER))
            return new Ruling(true, "the owner of the data directory has all permissions");
        Match match = match(caller, permission, kind, name);
        if (match != null) return new Ruling(true, "role '" + match.role.name() + "' grants " + match.grant);
        String target =
                kind.isTemporary() ? "temporary destinations" : (kind.isTopic() ? "topic '" : "queue '") + name + "'";
        if (isPattern(permission, kind, name)) target += " (one grant must cover the whole pattern)";
        else if (readsGroupTopic(permission, kind, name))
            target += GroupTopicNames.isRetry(name)
                    ? " (the grant must cover all topics)"
                    : " (the grant must name it, or cover all topics)";
        if (!caller.nameInPatterns().equals(caller.user()))
            target += " (${user} stands for '" + caller.nameInPatterns() + "')";
        if (!caller.clientId().equals(caller.user())
                && patterns(caller, permission).stream().anyMatch(NamePattern::needsUserAsClientId))
            target += " (${clientid} applies only if the client ID is the user's name)";
        // a client chooses the name, so it must not get into a command that somebody may paste into a shell
        String pattern = kind.isTemporary() ? "'" + NamePattern.TEMPORARY + "'" : "PATTERN";
        return new Ruling(
                false,
                caller.who() + " lacks the permission '" + permission + "' on " + target
                        + "; an administrator can grant it with `larchmq permission grant ROLE " + permission + " "
                        + pattern + "`");
    }

    /** Returns the patterns on which a caller has a permission. */
    public List<NamePattern> patterns(Caller caller, Permission permission) {
        if (caller.user().equals(Caller.OWNER)) return List.of(NamePattern.parse("#"));
        List<NamePattern> patterns = new ArrayList<>();
        for (Role role : rolesOf(caller)) {
            for (Grant grant : role.grants())
                if (grant.permissions().contains(permission)) patterns.add(grant.pattern());
        }
        return patterns;
    }

    /** Whether a caller has any permission on any pattern. */
    public boolean allowsAnything(Caller caller) {
        if (caller.user().equals(Caller.OWNER)) return true;
        for (Role role : rolesOf(caller)) if (!role.grants().isEmpty()) return true;
        return false;
    }

    /** Whether a role that was given to the user has a pattern that {@link NamePattern#needsUserAsClientId}. */
    boolean expectsUserAsClientId(Identity identity) {
        return givenRoles(identity).stream()
                .flatMap(name -> roles.get(name).grants().stream())
                .anyMatch(grant -> grant.pattern().needsUserAsClientId());
    }

    private record Match(Role role, Grant grant) {}

    private boolean matches(NamePattern granted, Caller caller, DestinationKind kind, String name) {
        if (!granted.hasPlaceholder()) return granted.matches(kind, name, "");
        String clientId = granted.hasClientId() ? PlaceholderWords.of(caller.clientId()) : "";
        return granted.matches(kind, name, caller.nameInPatterns(), clientId)
                || granted.matches(kind, name, PlaceholderWords.former(caller.identity(), kind, users::containsKey));
    }

    private Match match(Caller caller, Permission permission, DestinationKind kind, String name) {
        if (!isPattern(permission, kind, name)) return matchLiteral(caller, permission, kind, name);
        return match(
                caller,
                permission,
                granted -> Wildcards.isCoveredBy(name, topic -> matches(granted, caller, kind, topic)));
    }

    /** A group's topics hold messages of any topic, so a pattern that happens to match their names does not open them. */
    private Match matchLiteral(Caller caller, Permission permission, DestinationKind kind, String name) {
        Predicate<NamePattern> matches = granted -> matches(granted, caller, kind, name);
        if (!readsGroupTopic(permission, kind, name)) return match(caller, permission, matches);
        Match everywhere = match(caller, permission, kind, Wildcards.ZERO_OR_MORE);
        if (everywhere != null || GroupTopicNames.isRetry(name)) return everywhere;
        return match(
                caller,
                permission,
                matches.and(granted -> granted.canonicalText().contains(GroupTopicNames.DEAD_LETTERS)));
    }

    private static boolean readsGroupTopic(Permission permission, DestinationKind kind, String name) {
        return kind == DestinationKind.TOPIC
                && permission != Permission.SEND
                && permission != Permission.CREATE
                && GroupTopicNames.isGroupTopic(name);
    }

    private static boolean isPattern(Permission permission, DestinationKind kind, String name) {
        return kind == DestinationKind.TOPIC
                && permission != Permission.SEND
                && permission != Permission.CREATE
                && Wildcards.isPattern(name);
    }

    private Match match(Caller caller, Permission permission, Predicate<NamePattern> applies) {
        for (Role role : rolesOf(caller)) {
            for (Grant grant : role.grants()) {
                if (grant.permissions().contains(permission) && applies.test(grant.pattern())) {
                    return new Match(role, grant);
                }
            }
        }
        return null;
    }

    private List<Role> rolesOf(Caller caller) {
        List<Role> all = new ArrayList<>();
        for (String name : givenRoles(caller.identity())) all.add(roles.get(name));
        boolean isExternal = caller.identity().isExternal();
        if (isExternal && all.isEmpty()) return all;
        all.add(roles.get(Role.EVERYBODY));
        if (caller.isLoopback() && !isExternal) all.add(roles.get(Role.LOOPBACK));
        return all;
    }

    private Set<String> givenRoles(Identity identity) {
        if (identity.isExternal())
            return isLocalName(identity.user()) || blocked.contains(identity.user()) ? Set.of() : boundRoles(identity);
        User user = users.get(identity.user());
        return user == null ? Set.of() : user.roles();
    }

    // ---- changes

    /** Changes a user, who is added first when missing. */
    public AccessRules withUser(String name, UnaryOperator<User> change) {
        if (blocked.contains(name)) {
            throw new IllegalArgumentException(
                    "the name '" + name + "' is blocked; lift that first with `larchmq user unblock`");
        }
        User user = change.apply(users.getOrDefault(name, User.named(name)));
        checkRoles(user);
        Map<String, User> changed = new TreeMap<>(users);
        changed.put(user.name(), user);
        return new AccessRules(changed, roles, blocked);
    }

    private void checkRoles(User user) {
        for (String name : user.roles()) {
            if (role(name).isImplicit()) {
                throw new IllegalArgumentException(
                        "role '" + name + "' is implicit and cannot be assigned to a user; omit it");
            }
        }
    }

    public AccessRules withoutUser(String name) {
        Map<String, User> changed = new TreeMap<>(users);
        changed.remove(user(name).name());
        return new AccessRules(changed, roles, blocked);
    }

    /** Refuses the external user of this name, whatever its certificate or groups. */
    public AccessRules block(String name) {
        checkBlockable(name);
        if (name.startsWith(Identity.Source.CA + ":") && isBound(name)) {
            throw new IllegalArgumentException("'" + name + "' is bound to a role, so a block would not keep out its"
                    + " certificates; use `larchmq role unbind`, which blocks it too");
        }
        return new AccessRules(users, roles, blocked.with(name));
    }

    /** @throws IllegalArgumentException for the name of a local user, on whom a block would have no effect */
    public void checkBlockable(String name) {
        if (isLocalName(name)) {
            throw new IllegalArgumentException(
                    "'" + name + "' is a local user; remove it with `larchmq user remove`, and then block its name");
        }
    }

    public AccessRules unblock(String name) {
        return new AccessRules(users, roles, blocked.without(name));
    }

    /** Adds a role without grants, unless it exists. */
    public AccessRules withRole(String name) {
        return roles.containsKey(name) ? this : with(new Role(name, List.of()));
    }

    /** Removes a role that no user or group has. */
    public AccessRules withoutRole(String name) {
        if (role(name).isBuiltIn()) {
            throw new IllegalArgumentException(
                    "role '" + name + "' is built in and cannot be removed; revoke its permissions instead");
        }
        for (User user : users.values()) {
            if (user.roles().contains(name)) {
                throw new IllegalArgumentException("user '" + user.name() + "' still has role '" + name
                        + "'; unassign it first with `larchmq user set`");
            }
        }
        if (!role(name).bindings().isEmpty()) {
            throw new IllegalArgumentException("role '" + name + "' is still bound to '"
                    + role(name).bindings().iterator().next()
                    + "'; remove the binding first with `larchmq role unbind`");
        }
        Map<String, Role> changed = new TreeMap<>(roles);
        changed.remove(name);
        return new AccessRules(users, changed, blocked);
    }

    public AccessRules grant(String role, Grant grant) {
        return with(role(role).with(grant));
    }

    public AccessRules revoke(String role, Grant grant) {
        return with(role(role).without(grant));
    }

    /** Gives a role to the members of an external group. The caller normalizes a DN; see {@link Role#bindings}. */
    public AccessRules bind(String role, String binding) {
        AccessRules bound = with(role(role).withBinding(binding));
        return isOfCa(binding) && blocked.contains(binding) ? bound.unblock(binding) : bound;
    }

    /** A CA that loses its last binding is blocked, because it may still be trusted; see {@link #hasBlockedCa}. */
    public AccessRules unbind(String role, String binding) {
        AccessRules unbound = with(role(role).withoutBinding(binding));
        return isOfCa(binding) && !unbound.isBound(binding) ? unbound.block(binding.strip()) : unbound;
    }

    private boolean isBound(String binding) {
        return roles().stream().anyMatch(each -> each.bindings().contains(binding));
    }

    private static boolean isOfCa(String binding) {
        return Binding.parse(binding).source() == Identity.Source.CA;
    }

    private AccessRules with(Role role) {
        Map<String, Role> changed = new TreeMap<>(roles);
        changed.put(role.name(), role);
        return new AccessRules(users, changed, blocked);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AccessRules rules
                && users.equals(rules.users)
                && roles.equals(rules.roles)
                && blocked.equals(rules.blocked);
    }

    @Override
    public int hashCode() {
        return Objects.hash(users, roles, blocked);
    }
}
