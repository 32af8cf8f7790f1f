package org.larchmq.broker.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;

class BindingsTest {
    private static final AccessRules RULES = AccessRules.FRESH
            .withRole("shop")
            .grant("shop", Grant.of("send", "orders"))
            .bind("shop", "oidc:staff")
            .grant("shop", Grant.of("send", "home.${user}.#"))
            .grant(Role.EVERYBODY, Grant.of("send", "public"));

    private static Caller onLoopback(String user, String... groups) {
        return new Caller(new Identity(user, Identity.Source.OIDC, "1", Set.of(groups), 5), "::1", "tcp", true);
    }

    private static boolean maySend(AccessRules rules, Caller caller, String queue) {
        return rules.allows(caller, Permission.SEND, DestinationKind.QUEUE, queue);
    }

    @Test
    void aMemberHasItsBoundRolesAndEverybodyButNotLoopback() {
        Caller ann = onLoopback("ann", "staff", "admin");
        assertThat(List.of("orders", "public", "other"))
                .filteredOn(queue -> maySend(RULES, ann, queue))
                .containsExactly("orders", "public");
        assertThat(RULES.consoleRole(ann)).isEqualTo(ConsoleRole.NONE);
        assertThat(RULES.bind("admin", "ldap:staff").consoleRole(ann)).isEqualTo(ConsoleRole.NONE);
        assertThat(RULES.bind("admin", "oidc:staff").consoleRole(ann)).isEqualTo(ConsoleRole.ADMIN);
    }

    @Test
    void aCallerWithoutABoundGroupHasNoRoleAtAll() {
        Caller ann = onLoopback("ann", "shop", "Staff");
        assertThat(RULES.allowsAnything(ann)).isFalse();
        assertThat(RULES.refusalOf(ann.identity()).orElseThrow()).contains("larchmq role bind");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann lee", "ANN Lee", "ann  lee", "ａnn lee"})
    void theNamesakeOfALocalUserHasNoRoleAtAll(String name) {
        AccessRules rules = RULES.withUser("ann lee", user -> user.withRoles(List.of("admin", "shop")));
        Caller namesake = onLoopback(name, "staff");
        assertThat(rules.allowsAnything(namesake)).isFalse();
        assertThat(rules.consoleRole(namesake)).isEqualTo(ConsoleRole.NONE);
        assertThat(rules.refusalOf(namesake.identity()).orElseThrow()).contains("name of a local user");
    }

    @Test
    void noExternalNameReachesTheDestinationsOfAnother() {
        List<Caller> callers = Stream.of("ann", "ann.lee", "ann%2Elee", "*", "#", ">", "a${user}")
                .map(name -> onLoopback(name, "staff"))
                .toList();
        for (Caller owner : callers) {
            String home = "home." + owner.nameInPatterns() + ".inbox";
            assertThat(callers)
                    .filteredOn(caller -> maySend(RULES, caller, home))
                    .containsExactly(owner);
        }
        assertThat(RULES.decide(callers.get(1), Permission.SEND, DestinationKind.QUEUE, "home.ann.lee")
                        .reason())
                .contains("'ann/lee'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "#", ">", "*.*"})
    void aNameOfWildcardsCoversNoSubscription(String name) {
        AccessRules rules = RULES.grant("shop", Grant.of("consume", "home.${user}"));
        assertThat(rules.allows(onLoopback(name, "staff"), Permission.CONSUME, DestinationKind.TOPIC, "home." + name))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "$local", "$local:1", "$token", "a\nb"})
    void anExternalUserCannotHaveAReservedName(String name) {
        assertThatThrownBy(() -> onLoopback(name)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "staff", "oidc:", "ldap: ", "local:ann", "oidc:a\noidc:b"})
    void aMalformedBindingIsRefused(String binding) {
        assertThatThrownBy(() -> RULES.bind("shop", binding)).hasMessageContaining("binding");
    }

    @Test
    void changesThatCannotTakeEffectAreRefused() {
        assertThatThrownBy(() -> RULES.bind(Role.LOOPBACK, "oidc:a")).hasMessageContaining("implicit");
        assertThatThrownBy(() -> RULES.unbind("shop", "oidc:a")).hasMessageContaining("has no binding");
        assertThatThrownBy(() -> RULES.withoutRole("shop")).hasMessageContaining("larchmq role unbind");
        assertThat(RULES.unbind("shop", "oidc:staff").withoutRole("shop").hasBindings())
                .isFalse();
    }

    @Test
    void bindingsAreBounded() {
        Set<String> most = numbered("oidc:", Role.MAX_BINDINGS);
        AccessRules full = AccessRules.of(
                List.of(),
                numbered("r", 20).stream()
                        .map(name -> new Role(name, List.of(), most))
                        .toList());
        assertThatThrownBy(() -> full.bind("r0", "oidc:x")).hasMessageContaining("100 bindings");
        assertThatThrownBy(() -> full.bind("admin", "oidc:x")).hasMessageContaining("2000 bindings");
        assertThatThrownBy(() -> RULES.bind("shop", "oidc:" + "ä".repeat(256))).hasMessageContaining("512 bytes");
    }

    @Test
    void anIdentityIsBoundedAndSurvivesItsEncoding() {
        Identity large = inGroups(numbered("ä".repeat(250), 1_000));
        assertThat(Identity.decode(
                        new ByteReader(large.encode(new ByteWriter(16)).toByteBuffer())))
                .isEqualTo(large);
        assertThatThrownBy(() -> inGroups(numbered("g", 1_001))).hasMessageContaining("1000 groups");
        assertThatThrownBy(() -> inGroups(numbered("ä".repeat(300), 1_000))).hasMessageContaining("bytes");
    }

    private static Identity inGroups(Set<String> groups) {
        return new Identity("ann", Identity.Source.LDAP, "uid=ann", groups, 7);
    }

    private static Set<String> numbered(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).collect(Collectors.toSet());
    }
}
