package org.larchmq.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.message.DestinationKind;

class PlaceholdersTest {
    private static boolean allows(
            String pattern, Identity identity, String clientId, DestinationKind kind, String name) {
        return AccessRules.CLOSED
                .withUser("bob", user -> user)
                .bind("viewer", "oidc:staff")
                .grant(Role.EVERYBODY, Grant.of("consume", pattern))
                .allows(new Caller(identity, "", "", false, clientId), Permission.CONSUME, kind, name);
    }

    @ParameterizedTest
    @CsvSource({
        "d.${clientid}.#, ann, ann, d.ann.x, true",
        "d.${clientid}.#, ann, bob, d.bob.x, false",
        "d.${clientid}.#, '', bob, d.bob.x, false",
        "d.${clientid}.#, '', '', d..x, false",
        "d.${clientid}.${user}, ann, bob, d.bob.ann, false",
        "d.${user}-${clientid}, ann, lee-x, d.ann-lee-x, false",
        "d.${user}.${clientid}.#, ann, phone, d.ann.phone.#, true",
        "d.${user}.${clientid}.#, ann, phone, d.ann.tablet, false",
        "d.${user}.${clientid}.#, ann, phone.x, d.ann.phone.x, false",
        "d.${user}.${clientid}.#, ann, *, d.ann.*, false",
        "d.${user}.${clientid}.#, ann, ${user}, d.ann.ann, false"
    })
    void aChosenClientIdReachesNothingOfAnotherUser(
            String pattern, String user, String clientId, String topic, boolean isAllowed) {
        assertThat(allows(pattern, Identity.local(user), clientId, DestinationKind.TOPIC, topic))
                .isEqualTo(isAllowed);
    }

    @ParameterizedTest
    @CsvSource({
        "LOCAL, ann.lee, TOPIC, d.ann/lee.x, true",
        "LOCAL, ann.lee, TOPIC, d.ann.lee.x, false",
        "LOCAL, ann/lee, TOPIC, d.ann/lee.x, false",
        "LOCAL, ann/lee, QUEUE, d.ann/lee.x, false",
        "LOCAL, ann.lee, QUEUE, d.ann.lee.x, true",
        "LOCAL, bob.lee, QUEUE, d.bob.lee.x, false",
        "LOCAL, bob.lee, QUEUE, d.bob/lee.x, true",
        "OIDC, ann@example.com, TOPIC, d.ann@example/com.x, true",
        "OIDC, ann@example.com, TOPIC, d.ann@example%2Ecom.x, true",
        "OIDC, ann.lee, QUEUE, d.ann.lee.x, false"
    })
    void aUserIsOneWordAndKeepsAFormerSpellingThatIsSafe(
            Identity.Source source, String user, DestinationKind kind, String name, boolean isAllowed) {
        var identity = new Identity(user, source, "", Set.of("staff"), Long.MAX_VALUE);
        assertThat(allows("d.${user}.#", identity, "", kind, name)).isEqualTo(isAllowed);
    }

    @Test
    void noTwoNamesShareAWordInEitherSpelling() {
        Map<String, String> owners = new HashMap<>();
        List<String> names = List.of("");
        for (int length = 1; length <= 4; length++) {
            names = names.stream()
                    .flatMap(name -> Stream.of(".", "/", "%", "25", "2E", "2F", "2A", "*", "a")
                            .map(name::concat))
                    .toList();
            for (String name : names) {
                var identity = new Identity(name, Identity.Source.LDAP, "", Set.of(), 0);
                for (String word : List.of(
                        PlaceholderWords.of(name),
                        PlaceholderWords.former(identity, DestinationKind.TOPIC, user -> false))) {
                    assertThat(word).doesNotContain(".");
                    if (!word.isEmpty())
                        assertThat(owners.computeIfAbsent(word, absent -> name)).isEqualTo(name);
                }
            }
        }
    }
}
