package org.larchmq.server.security;

import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.access.Ruling;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.SpellingHints;

/**
 * The question of {@code permission test}.
 *
 * @param user empty for an anonymous client
 * @param group makes the user an external one, and a member of this group
 * @param clientId empty for a client whose ID is its user's name
 */
@NullMarked
public record PermissionQuery(
        String user,
        Optional<String> group,
        Optional<String> clientId,
        Permission permission,
        DestinationKind kind,
        String name) {
    /** @throws IllegalArgumentException for an unknown local user or a malformed group */
    public Ruling decide(AccessRules rules, boolean isLoopback) {
        Identity identity = group.map(Bindings::normalize).map(this::memberOf).orElseGet(() -> local(rules));
        Ruling ruling = rules.refusalOf(identity)
                .map(reason -> new Ruling(false, reason))
                .orElseGet(() -> rules.decide(
                        new Caller(identity, "", "", isLoopback, clientId.orElse(user)), permission, kind, name));
        return ruling.isAllowed() ? ruling : new Ruling(false, ruling.reason() + SpellingHints.warningFor(name));
    }

    private Identity memberOf(String binding) {
        return new Identity(
                user,
                Bindings.sourceOf(binding),
                "",
                Set.of(binding.substring(binding.indexOf(':') + 1)),
                Long.MAX_VALUE);
    }

    private Identity local(AccessRules rules) {
        if (user.isEmpty()) return Identity.local("");
        if (rules.findUser(user).isEmpty()
                && rules.roles().stream().anyMatch(role -> !role.bindings().isEmpty())) {
            throw new IllegalArgumentException(
                    "there is no local user '" + user + "'; for an external user, name a group or CA with --group");
        }
        return Identity.local(rules.user(user).name());
    }
}
