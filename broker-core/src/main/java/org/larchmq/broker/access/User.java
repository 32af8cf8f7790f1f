package org.larchmq.broker.access;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Somebody who can log in.
 *
 * @param verifier the SCRAM verifier of the password as text, empty for a user who logs in by certificate only. It is a secret
 * @param limits   the limits that are set; 0 removes one
 */
public record User(
        String name, String verifier, Set<String> roles, Map<UserLimit, Long> limits, List<AccessKey> accessKeys) {
    private static final int MAX_ACCESS_KEYS = 8;
    private static final int MAX_ROLES = 32;

    public User(String name, String verifier, Set<String> roles, Map<UserLimit, Long> limits) {
        this(name, verifier, roles, limits, List.of());
    }

    public User {
        if (accessKeys.size() > MAX_ACCESS_KEYS)
            throw new IllegalArgumentException(
                    "a user has at most " + MAX_ACCESS_KEYS + " access keys; delete one first");
        accessKeys = List.copyOf(accessKeys);
        AccessNames.check("user", name);
        Objects.requireNonNull(verifier, "verifier");
        if (roles.size() > MAX_ROLES) {
            throw new IllegalArgumentException("a user has at most " + MAX_ROLES + " roles; merge some of them");
        }
        roles = Collections.unmodifiableSet(new TreeSet<>(roles));
        Map<UserLimit, Long> set = new EnumMap<>(UserLimit.class);
        limits.forEach((limit, value) -> {
            if (value < 0)
                throw new IllegalArgumentException("the limit " + limit + " is negative; use 0 for no limit");
            if (value > 0) set.put(limit, value);
        });
        limits = Collections.unmodifiableMap(set);
    }

    /** Returns a user without password, roles and limits. */
    public static User named(String name) {
        return new User(name, "", Set.of(), Map.of());
    }

    public User withVerifier(String changed) {
        return new User(name, changed, roles, limits, accessKeys);
    }

    public User withRoles(Collection<String> changed) {
        return new User(name, verifier, Set.copyOf(changed), limits, accessKeys);
    }

    /** Sets some limits and keeps the others. */
    public User withLimits(Map<UserLimit, Long> changed) {
        Map<UserLimit, Long> all = new HashMap<>(limits);
        all.putAll(changed);
        return new User(name, verifier, roles, all, accessKeys);
    }

    public User withAccessKeys(List<AccessKey> changed) {
        return new User(name, verifier, roles, limits, changed);
    }

    public Optional<AccessKey> findAccessKey(String id) {
        return accessKeys.stream().filter(key -> key.id().equals(id)).findFirst();
    }

    /** Leaves the verifier out. */
    @Override
    public String toString() {
        return "user '" + name + "' with roles " + roles + " and limits " + limits;
    }
}
