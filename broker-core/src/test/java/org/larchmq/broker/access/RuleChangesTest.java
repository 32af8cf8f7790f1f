package org.larchmq.broker.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.message.DestinationKind;

/** No change of users and roles leaves rules that grant too much or cannot be stored. */
class RuleChangesTest {
    private static final Caller ANN = new Caller("ann", "10.0.0.1", "tls", false);
    private static final AccessRules SHOP =
            AccessRules.CLOSED.withRole("shop").withUser("ann", user -> user.withRoles(List.of("shop")));

    private static boolean allows(AccessRules rules, Permission permission, String queue) {
        return rules.allows(ANN, permission, DestinationKind.QUEUE, queue);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2})
    void grantsAndRevocationsAgreeWithAPlainSet(long seed) {
        Random random = new Random(seed);
        Set<Grant> granted = new HashSet<>();
        AccessRules rules = SHOP;
        for (int step = 0; step < 200; step++) {
            String queue = "q" + random.nextInt(3);
            Grant grant = Grant.of(Permission.values()[random.nextInt(6)].toString(), queue);
            if (!granted.remove(grant)) granted.add(grant);
            rules = granted.contains(grant) ? rules.grant("shop", grant) : rules.revoke("shop", grant);
            for (Permission each : Permission.values()) {
                assertThat(granted.contains(Grant.of(each.toString(), queue)))
                        .isEqualTo(allows(rules, each, queue))
                        .isEqualTo(rules.decide(ANN, each, DestinationKind.QUEUE, queue)
                                .isAllowed())
                        .isEqualTo(rules.patterns(ANN, each).contains(grant.pattern()));
            }
        }
        assertThat(SHOP.role("shop").grants()).as("the earlier rules").isEmpty();
    }

    @Test
    void revokingPartOfAPatternDoesNotPretendToWork() {
        AccessRules rules = SHOP.grant("shop", Grant.of("send", "orders.#"));
        assertThatThrownBy(() -> rules.revoke("shop", Grant.of("send", "orders.eu")))
                .hasMessageContaining("no rule");
    }

    @Test
    void aRoleKeepsItsGrantsUntilItIsUnusedAndRemoved() {
        AccessRules rules = SHOP.grant("shop", Grant.of("send", "q")).withRole("shop");
        assertThat(allows(rules, Permission.SEND, "q")).isTrue();
        assertThatThrownBy(() -> rules.withoutRole("shop")).hasMessageContaining("'ann' still has");
        assertThat(rules.withoutUser("ann").withoutRole("shop")).isEqualTo(AccessRules.CLOSED);
    }

    @Test
    void builtInRolesCannotBeRemoved() {
        for (Role role : AccessRules.CLOSED.roles()) {
            assertThatThrownBy(() -> SHOP.withoutRole(role.name())).hasMessageContaining("built in");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"loopback", "everybody", "missing"})
    void noUserGetsAnImplicitOrMissingRole(String role) {
        User ann = User.named("ann").withRoles(List.of(role));
        assertThatThrownBy(() -> SHOP.withUser("ann", user -> ann)).hasMessageContaining(role);
        assertThatThrownBy(() -> AccessRules.of(List.of(ann), List.of())).hasMessageContaining(role);
    }

    @ParameterizedTest
    @CsvSource({"admin viewer, ADMIN", "operator shop viewer, OPERATOR", "ADMIN Admin admins none, NONE"})
    void theHighestConsoleRoleCountsAndAllowsNoMessaging(String names, ConsoleRole expected) {
        List<String> given = List.of(names.split(" "));
        List<Role> roles = given.stream().map(name -> new Role(name, List.of())).toList();
        AccessRules rules = AccessRules.of(List.of(User.named("ann").withRoles(given)), roles);
        assertThat(rules.consoleRole("ann")).isEqualTo(expected);
        assertThat(rules.consoleRole("admin")).isEqualTo(ConsoleRole.NONE);
        assertThat(Permission.values()).noneMatch(permission -> allows(rules, permission, "q"));
    }

    @Test
    void aFullRoleRefusesOnlyNewPatterns() {
        List<Grant> grants =
                IntStream.range(0, 100).mapToObj(i -> Grant.of("send", "q" + i)).toList();
        AccessRules full = AccessRules.of(SHOP.users(), List.of(new Role("shop", grants)));
        Grant more = Grant.of("send", "more");
        assertThatThrownBy(() -> full.grant("shop", more)).hasMessageContaining("100 patterns");
        assertThat(allows(full.grant("shop", Grant.of("browse", "q1")), Permission.BROWSE, "q1"))
                .isTrue();
        assertThat(allows(full.revoke("shop", grants.get(0)).grant("shop", more), Permission.SEND, "more"))
                .isTrue();
    }

    @Test
    void atTheLimitOfUsersPasswordsCanStillChange() {
        List<User> users =
                IntStream.range(0, 50_000).mapToObj(i -> User.named("u" + i)).toList();
        AccessRules full = AccessRules.of(users, List.of());
        assertThatThrownBy(() -> full.withUser("ann", user -> user)).hasMessageContaining("50000 users");
        assertThat(full.withUser("u1", user -> user.withVerifier("new"))
                        .user("u1")
                        .verifier())
                .isEqualTo("new");
    }

    @Test
    void separatorsOfStoredRulesCannotBeSmuggledIn() {
        assertThatThrownBy(() -> SHOP.withRole("shop,admin")).hasMessageContaining("must not contain commas");
        assertThatThrownBy(() -> SHOP.withRole("shop\nall #")).hasMessageContaining("control");
        assertThatThrownBy(() -> Grant.of("send", "q\nall secret")).hasMessageContaining("cannot be used");
    }

    @Test
    void aRefusalKeepsTheClientsTextOutOfItsCommand() {
        String reason = SHOP.decide(ANN, Permission.SEND, DestinationKind.QUEUE, "$(reboot)")
                .reason();
        assertThat(reason.substring(reason.indexOf("`larchmq"))).doesNotContain("reboot");
    }

    @ParameterizedTest
    @CsvSource({
        "orders.>.eu, whole last word",
        "#.eu, wrong place",
        "orders#, wrong place",
        "orders*, inside a word",
        "inbox.${name}, unknown variable",
        "temporary://a, unknown kind",
        "queue://, empty"
    })
    void aMisleadingPatternIsRefusedWithItsReason(String pattern, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Grant.of("send", pattern))
                .withMessageContaining(reason);
    }
}
