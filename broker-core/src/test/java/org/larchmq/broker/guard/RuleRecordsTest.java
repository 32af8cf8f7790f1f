package org.larchmq.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.access.AccessKey;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.Role;
import org.larchmq.broker.access.User;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.broker.journal.SettingEntry.AccessChanged;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.state.AccessRecords;
import org.larchmq.broker.state.TestState;
import org.larchmq.message.Names;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

class RuleRecordsTest {
    private static final List<String> NAMES = List.of("a", "a b", "x=1", "../whole", "größe", "🌲", "\uFFFF");

    private final TestState shard = new TestState();
    private final AccessRecords records = shard.state.settings().access();

    private void store(AccessRules rules) {
        RuleRecords.changes(records, rules).forEach(shard::apply);
    }

    private static List<String> some(List<String> names, Random random) {
        return names.stream().filter(name -> random.nextBoolean()).toList();
    }

    private static AccessRules randomRules(Random random) {
        AccessRules rules = AccessRules.CLOSED;
        List<String> roles = some(NAMES, random);
        for (String role : roles) {
            rules = rules.withRole(role);
            for (String word : some(NAMES, random)) rules = rules.grant(role, Grant.of("send,manage", word + ".#"));
            for (String group : some(NAMES, random))
                rules = rules.bind(role, (random.nextBoolean() ? "ldap:cn=" : "oidc:") + group);
        }
        for (String name : some(NAMES, random)) {
            Map<UserLimit, Long> limits = new HashMap<>();
            for (UserLimit limit : UserLimit.values()) limits.put(limit, random.nextInt(2) * Long.MAX_VALUE);
            User user = new User(name, random.nextBoolean() ? "" : "a=:b==", Set.copyOf(some(roles, random)), limits);
            rules = rules.withUser(
                    name, before -> random.nextBoolean() ? user : user.withAccessKeys(List.of(AccessKey.generate())));
        }
        for (String name : some(NAMES, random)) if (!rules.isLocalName(name)) rules = rules.block(name);
        return rules;
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void aCrashAfterAnyEntryLeavesReadableRules(long seed) {
        Random random = new Random(seed);
        store(AccessRules.CLOSED);
        for (int round = 0; round < 10; round++) {
            AccessRules wanted = randomRules(random);
            for (AccessChanged entry : RuleRecords.changes(records, wanted)) {
                shard.apply(entry);
                assertThat(RuleRecords.read(records)).isPresent();
            }
            assertThat(RuleRecords.read(shard.replayed().settings().access())).contains(wanted);
        }
    }

    @Test
    void firstRulesThatWereCutOffNeverComeIntoForce() {
        List<AccessChanged> entries = RuleRecords.changes(records, AccessRules.FRESH.withUser("eve", user -> user));
        entries.subList(0, entries.size() - 1).forEach(shard::apply);
        assertThat(RuleRecords.read(records)).isEmpty();
        store(AccessRules.CLOSED);
        assertThat(RuleRecords.read(records)).contains(AccessRules.CLOSED);
    }

    @Test
    void aNewPasswordIsOneEntryThatPrintsNoSecret() {
        store(AccessRules.FRESH);
        assertThat(RuleRecords.changes(records, AccessRules.FRESH.withUser("ann", user -> user.withVerifier("secret"))))
                .singleElement()
                .asString()
                .contains("ann")
                .doesNotContain("secret");
    }

    @Test
    void newRulesLeaveTheSaltsAndOtherRecordsAlone() {
        shard.apply(new AccessChanged("created/ann\n1", "1"));
        store(AccessRules.FRESH);
        String secret = RuleRecords.saltSecret(records);
        store(AccessRules.CLOSED);
        assertThat(RuleRecords.saltSecret(records)).isNotEmpty().isEqualTo(secret);
        assertThat(records.under("created/")).hasSize(1);
    }

    @Test
    void theLargestRoleFitsAnEntryOfTheSmallestSegments() {
        List<Grant> grants = IntStream.range(100, 200)
                .mapToObj(i -> Grant.of("all", "queue://" + i + "x".repeat(Names.MAX_NAME_BYTES - 3)))
                .toList();
        AccessRules rules = AccessRules.of(List.of(), List.of(new Role("r".repeat(Names.MAX_NAME_BYTES), grants)));
        SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
        broker.shard.store(rules, () -> {});
        assertThat(RuleRecords.read(broker.shard.state().settings().access())).contains(rules);
    }
}
