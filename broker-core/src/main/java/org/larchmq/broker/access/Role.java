package org.larchmq.broker.access;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A named list of grants, at most one for each pattern. */
public record Role(String name, List<Grant> grants) {
    /** The role that every client has. */
    public static final String EVERYBODY = "everybody";

    /** The role that messaging clients on the broker's own machine have. */
    public static final String LOOPBACK = "loopback";

    /** Keeps a role small enough for one log entry. */
    public static final int MAX_GRANTS = 100;

    public Role {
        AccessNames.check("role", name);
        if (name.contains(",")) throw new IllegalArgumentException("a role name must not contain commas; remove them");
        if (grants.size() > MAX_GRANTS) {
            throw new IllegalArgumentException("role '" + name + "' would have more than " + MAX_GRANTS
                    + " patterns; use wildcards, or a second role");
        }
        grants = List.copyOf(grants);
    }

    /** Whether the role exists in every broker. */
    public boolean isBuiltIn() {
        return isImplicit() || ConsoleRole.named(name) != ConsoleRole.NONE;
    }

    /** Whether clients have the role without being given it. */
    public boolean isImplicit() {
        return name.equals(EVERYBODY) || name.equals(LOOPBACK);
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
        return new Role(name, changed);
    }
}
