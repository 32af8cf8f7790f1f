package org.larchmq.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SessionSlotsTest {
    private final PlacementRule rule = change(Routes.SINGLE.ruleFor("q"), "a", "b", "c")
            .advance(2)
            .advance(3)
            .advance(4);
    private final Route route = new Route(rule, 0);
    private final Set<String> down = new HashSet<>();
    private final AtomicInteger turns = new AtomicInteger();

    private static PlacementRule change(PlacementRule base, String... owners) {
        return base.prepare(
                "q",
                base.to().rebalance(List.of(owners), SlotTable.By.KEY),
                PlacementRule.Intent.CREATE,
                base.version() + 1);
    }

    private SessionSlots<RuntimeException> session() {
        return new SessionSlots<>(turns::getAndIncrement, shard -> !down.contains(shard));
    }

    private List<String> ownersOfSixSessions(Route of) {
        return Stream.generate(() -> of.owner(session().slot("q", of))).limit(6).toList();
    }

    @Test
    void sessionsSpreadEvenlyOverTheReachableOwners() {
        assertThat(ownersOfSixSessions(route)).containsExactlyInAnyOrder("a", "a", "b", "b", "c", "c");
        down.add("b");
        assertThat(ownersOfSixSessions(route)).containsExactlyInAnyOrder("a", "a", "a", "c", "c", "c");
    }

    @Test
    void aNewSessionAvoidsSealedSlots() {
        Route sealing = new Route(change(rule, "a", "c").advance(6), 0);
        assertThat(ownersOfSixSessions(sealing)).containsOnly("a", "c");
    }

    @Test
    void aLostOwnerIsAvoidedOnlyWhereNoOrderDependsOnIt() {
        var session = session();
        int slot = session.slot("q", route);
        down.add(route.owner(slot));
        assertThat(session.slot("q", route)).isEqualTo(slot);
        assertThat(route.owner(session.slot("other", route))).isNotIn(down);
        assertThat(session.substitute(route, slot, false, shard -> true)).isNotIn(down);
        assertThat(session.substitute(route, slot, true, shard -> true)).isIn(down);
        assertThat(session.substitute(route, slot, false, shard -> false)).isIn(down);
        down.addAll(route.owners());
        assertThat(session.substitute(route, slot, false, shard -> true)).isEqualTo(route.owner(slot));
    }

    @Test
    void aDestinationBeyondTheLimitKeepsItsSlotToo() {
        var session = session();
        for (int i = 0; i < SessionSlots.MAX_DESTINATIONS; i++) session.slot("q" + i, route);
        int slot = session.slot("last", route);
        down.add(route.owner(slot));
        assertThat(session.slot("last", route)).isEqualTo(slot);
    }
}
