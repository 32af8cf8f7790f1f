package org.larchmq.broker.access;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A named list of grants, at most one for each pattern.
 *
 * @param bindings the external groups whose members have the role, as {@code ldap:<normalized DN>}, {@code oidc:<group>} or
 *     {@code ca:<normalized DN>}
 */
public record Role(String name, List<Grant> grants, Set<String> bindings) {
    /** The role that every client has. */
    public static final String EVERYBODY = "everybody";

    /** The role that messaging clients on the broker's own machine have. */
    public static final String LOOPBACK = "loopback";

    /** Keeps a role small enough for one log entry. */
    public static final int MAX_GRANTS = 100;

    public static final int MAX_BINDINGS = 100;

    public Role(String name, List<Grant> grants) {
        this(name, grants, Set.of());
    }

    public Role {
        AccessNames.check("role", name);
        if (name.contains(",")) throw new IllegalArgumentException("a role name must not contain commas; remove them");
        if (grants.size() > MAX_GRANTS) {
            throw new IllegalArgumentException("role '" + name + "' would have more than " + MAX_GRANTS
                    + " patterns; use wildcards, or a second role");
        }
        grants = List.copyOf(grants);
        if (bindings.size() > MAX_BINDINGS) {
            throw new IllegalArgumentException("role '" + name + "' would have more than " + MAX_BINDINGS
                    + " bindings; use a common group, or a second role");
        }
        if (isImplicit(name) && !bindings.isEmpty()) {
            throw new IllegalArgumentException("role '" + name
                    + "' is implicit and cannot be bound to a group; add a role with `larchmq role add`");
        }
        bindings.forEach(Binding::parse);
        bindings = Collections.unmodifiableSet(new TreeSet<>(bindings));
    }

    /** Whether the role exists in every broker. */
    public boolean isBuiltIn() {
        return isImplicit() || ConsoleRole.named(name) != ConsoleRole.NONE;
    }

    /** Whether clients have the role without being given it. */
    public boolean isImplicit() {
        return isImplicit(name);
    }

    private static boolean isImplicit(String name) {
        return name.equals(EVERYBODY) || name.equals(LOOPBACK);
    }

    Role withBinding(String binding) {
        Set<String> changed = new TreeSet<>(bindings);
        changed.add(binding);
        return new Role(name, grants, changed);
    }

    Role withoutBinding(String binding) {
        Set<String> changed = new TreeSet<>(bindings);
        if (!changed.remove(binding)) {
            throw new IllegalArgumentException(
                    "role '" + name + "' has no binding '" + binding + "'; `larchmq role list` shows the bindings");
        }
        return new Role(name, grants, changed);
    }

    Role with(Grant more) {
        Set<Permission> permissions = permissionsOn(more.pattern());
        permissions.addAll(more.permissions());
        return replace(more.pattern(), permissions);
    }

    Role without(Grant less) {
        Set<Permission> permissions = permissionsOn(less.pattern());
        if (!permissions.removeAll(less.permissions())) {
            throw new IllegalArgumentException("role '" + name + "' has no rule " + less
                    + "; name the pattern exactly as `larchmq permission list` shows it");
        }
        return replace(less.pattern(), permissions);
    }

    private Set<Permission> permissionsOn(NamePattern pattern) {
        Set<Permission> permissions = EnumSet.noneOf(Permission.class);
        for (Grant grant : grants) if (grant.pattern().equals(pattern)) permissions.addAll(grant.permissions());
        return permissions;
    }

    private Role replace(NamePattern pattern, Set<Permission> permissions) {
        List<Grant> changed = new ArrayList<>(grants);
        changed.removeIf(grant -> grant.pattern().equals(pattern));
        if (!permissions.isEmpty()) changed.add(new Grant(pattern, permissions));
        return new Role(name, changed, bindings);
    }
}
