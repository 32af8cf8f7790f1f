package org.larchmq.broker.access;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/** One rule of a role: permissions on the destinations that match a pattern. */
public record Grant(NamePattern pattern, Set<Permission> permissions) {
    public Grant {
        if (permissions.isEmpty()) {
            throw new IllegalArgumentException(
                    "no permission is named for '" + pattern + "'; name at least one, for example send");
        }
        permissions = Collections.unmodifiableSet(EnumSet.copyOf(permissions));
    }

    /** Reads a grant such as {@code of("send,consume", "orders.#")}. @throws IllegalArgumentException with the reason */
    public static Grant of(String permissions, String pattern) {
        return new Grant(NamePattern.parse(pattern), Permission.parseList(permissions));
    }

    /** Returns the permissions in the form that {@link #of} reads. */
    public String permissionList() {
        return permissions.stream().map(Permission::toString).collect(Collectors.joining(","));
    }

    @Override
    public String toString() {
        return permissionList() + " on '" + pattern + "'";
    }
}
