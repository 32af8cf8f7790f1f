package org.larchmq.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.access.Role;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.session.Login;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

class ExternalUsersTest extends GuardFixture {
    private static final long LIFE_MILLIS = 30_000;

    @BeforeEach
    void bind() {
        access.change(rules -> rules.withRole("shop")
                .grant("shop", Grant.of("all", "#"))
                .bind("shop", "oidc:staff")
                .bind("viewer", "oidc:guests"));
        broker.advance(200);
    }

    private Identity member(String user, String... groups) {
        return new Identity(user, Identity.Source.OIDC, user, Set.of(groups), clock.currentTimeMillis() + LIFE_MILLIS);
    }

    private SimulatedClient connect(Identity identity) {
        return new SimulatedClient(
                broker.shard,
                new Login(
                        new Caller(identity, "::1", "tcp", true),
                        "",
                        UUID.randomUUID().toString(),
                        "external"));
    }

    private void assertClosed(SimulatedClient client, ErrorCode code, String why) {
        broker.advance(200);
        assertThat(client.events).anyMatch(event -> event.startsWith("closed " + code) && event.contains(why));
    }

    @Test
    void aSessionNeedsABoundRoleAFreeNameAndTimeLeft() {
        Identity old = member("ann", "staff");
        broker.advance(LIFE_MILLIS);
        assertThatThrownBy(() -> connect(old)).hasMessageContaining("has expired");
        assertThatThrownBy(() -> connect(member("ann", "shop"))).hasMessageContaining("no group that is bound");
        assertThatThrownBy(() -> connect(member("alice", "staff"))).hasMessageContaining("name of a local user");
    }

    @Test
    void onlyTheLossOfTheLastBindingEndsTheSession() {
        SimulatedClient ann = connect(member("ann", "staff", "guests"));
        int queue = ann.queue("q");
        access.change(rules -> rules.unbind("shop", "oidc:staff").withoutUser("alice"));
        broker.advance(200);
        assertThat(send(ann, queue)).isEqualTo(ErrorCode.AUTHORIZATION);
        access.change(rules -> rules.unbind("viewer", "oidc:guests"));
        assertClosed(ann, ErrorCode.AUTHENTICATION, "no group that is bound");
    }

    @Test
    void aLocalNamesakeThatIsAddedLaterSharesNothingAndEndsTheSession() {
        SimulatedClient external = connect(member("ann", "staff"));
        int queue = external.queue("q");
        access.change(rules -> rules.withUser(
                "ann", user -> user.withRoles(List.of("shop")).withLimits(Map.of(UserLimit.CONNECTIONS, 1L))));
        SimulatedClient local = broker.connectAs("ann");
        assertThat(send(external, queue)).isEqualTo(ErrorCode.AUTHORIZATION);
        assertClosed(external, ErrorCode.AUTHENTICATION, "name of a local user");
        assertThat(send(local, local.queue("q"))).isEqualTo(ErrorCode.OK);
    }

    @Test
    void changedGroupsApplyToOpenProducersAndConsumers() {
        SimulatedClient ann = connect(member("ann", "staff"));
        int queue = ann.queue("out");
        assertThat(send(ann, queue)).isEqualTo(ErrorCode.OK);
        assertThat(consume(ann, 1, DestinationKind.QUEUE, "in")).isEqualTo(ErrorCode.OK);

        ann.session.renew(member("ann", "guests"));

        assertThat(send(ann, queue)).isEqualTo(ErrorCode.AUTHORIZATION);
        broker.advance(200);
        SimulatedClient alice = broker.connectAs("alice");
        assertThat(send(alice, alice.queue("in"))).isEqualTo(ErrorCode.OK);
        assertThat(ann.deliveries).isEmpty();
        ann.session.renew(member("ann", "staff"));
        assertThat(send(ann, queue)).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aSessionEndsWithItsIdentityUnlessThatIsRenewed() {
        SimulatedClient renewed = connect(member("ann", "staff"));
        SimulatedClient other = connect(member("ann", "staff"));
        int queue = renewed.queue("q");
        consume(renewed, 1, DestinationKind.QUEUE, "q");
        renewed.send(1, queue, message(1), code -> {});
        broker.advance(LIFE_MILLIS - 1_000);
        renewed.session.renew(member("ann", "staff"));
        assertThat(other.isGone()).isFalse();

        broker.advance(1_000);

        assertClosed(other, ErrorCode.LOGIN_UNAVAILABLE, "has expired");
        broker.answer(then -> renewed.commit(1, List.of(), List.of(), then));
        assertThat(renewed.deliveries).hasSize(1);
        broker.advance(LIFE_MILLIS);
        assertClosed(renewed, ErrorCode.LOGIN_UNAVAILABLE, "has expired");
    }

    @Test
    void aRenewalCannotChangeTheUser() {
        SimulatedClient ann = connect(member("ann", "staff"));
        for (Identity other : List.of(member("bob", "staff"), Identity.local("ann")))
            assertThatThrownBy(() -> ann.session.renew(other)).hasMessageContaining("must not change the user");
    }

    @Test
    void eachUserHasTheExternalLimitsAcrossRenewals() {
        access.externalLimits = Map.of(UserLimit.CONNECTIONS, 1L, UserLimit.SESSIONS, 1L);
        connect(member("bob", "staff"));
        for (int round = 0; round < 2; round++) {
            SimulatedClient ann = connect(member("ann", "staff"));
            assertThat(send(ann, ann.queue("q"))).isEqualTo(ErrorCode.OK);
            ann.session.renew(member("ann", "staff", "guests"));
            broker.advance(2_000);
            assertThat(send(ann, ann.queue("q"))).isEqualTo(ErrorCode.OK);
            assertThatThrownBy(() -> connect(member("ann", "staff")))
                    .hasMessageContainingAll("connections=1", "security.externalLimits");
            ann.disconnect();
        }
    }

    @Test
    void connectingAgainDoesNotResetTheRate() {
        access.externalLimits = Map.of(UserLimit.MESSAGES_PER_SECOND, 1L);
        SimulatedClient ann = connect(member("ann", "staff"));
        List<byte[]> messages = Stream.generate(() -> message(1)).limit(20).toList();
        broker.answer(then -> ann.commit(1, Collections.nCopies(20, ann.queue("q")), messages, then));
        ann.disconnect();
        broker.advance(2_000);
        SimulatedClient again = connect(member("ann", "staff"));
        assertThat(send(again, again.queue("q"))).isEqualTo(ErrorCode.LIMIT_REACHED);
    }

    @Test
    void bindingsNeedFeatureLevel3() {
        broker.limitFeatureLevel(FeatureLevel.V2);
        broker.shard.store(AccessRules.FRESH, () -> {});
        assertThatThrownBy(() -> broker.shard.store(access.rules(), () -> {}))
                .hasMessageContainingAll("feature level 3", "larchmq cluster upgrade");
        assertThat(RuleRecords.read(broker.shard.state().settings().access())).contains(AccessRules.FRESH);
    }

    @Test
    void theRulesOfAFleetNeedFeatureLevel4() {
        broker.limitFeatureLevel(FeatureLevel.V3);
        AccessRules rules = access.rules();
        broker.shard.store(rules, () -> {});
        for (AccessRules changed : List.of(
                rules.bind("viewer", "ca:cn=devices"),
                rules.block("pump7"),
                rules.grant("viewer", Grant.of("send", "${clientid}"))))
            assertThatThrownBy(() -> broker.shard.store(changed, () -> {})).hasMessageContaining("feature level 4");
    }

    @Test
    void theLargestBindingsSurviveARestart() {
        Set<String> most = IntStream.range(0, Role.MAX_BINDINGS)
                .mapToObj("ldap:%0507d"::formatted)
                .collect(Collectors.toSet());
        AccessRules rules = AccessRules.of(List.of(), List.of(new Role("r".repeat(1024), List.of(), most)));
        broker.shard.store(rules, () -> {});
        restart();
        assertThat(RuleRecords.read(broker.shard.state().settings().access())).contains(rules);
    }
}
