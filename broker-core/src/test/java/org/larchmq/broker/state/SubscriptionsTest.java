package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.larchmq.message.DestinationKind;

/** What a subscription's name means (specification 8.3). */
class SubscriptionsTest {
    private final Subscriptions subscriptions = new Subscriptions();
    private final Destination topic = new Destination(1, DestinationKind.TOPIC, "prices");

    private Subscription add(int id, String owner, String name, boolean durable) {
        SubscriptionTerms terms = new SubscriptionTerms(owner, name, durable, true, false, "");
        Subscription subscription = Subscription.ofTopic(id, topic, terms, 0);
        subscriptions.add(subscription);
        return subscription;
    }

    @Test
    void namesBelongToClientsAndDurableOnesAreApart_8_3() {
        Subscription mine = add(2, "me", "eu", true);
        Subscription yours = add(3, "you", "eu", true);
        Subscription passing = add(0, "me", "eu", false);
        assertThat(subscriptions.find(true, "me", "eu")).isSameAs(mine);
        assertThat(subscriptions.find(true, "you", "eu")).isSameAs(yours);
        assertThat(subscriptions.find(false, "me", "eu")).isSameAs(passing);
        assertThat(subscriptions.find(true, "", "eu")).isNull();
        assertThat(subscriptions.durableCount()).isEqualTo(2);
    }

    @Test
    void oneWithoutNameOrNumberIsNotFoundByThem() {
        add(0, "me", "", false);
        assertThat(subscriptions.find(0)).isNull();
        assertThat(subscriptions.find(false, "me", "")).isNull();
    }

    @Test
    void theEndOfAFormerSubscriptionLeavesItsSuccessorAlone() {
        Subscription former = add(2, "me", "eu", true);
        Subscription successor = add(3, "me", "eu", true);
        subscriptions.remove(former);
        assertThat(subscriptions.find(true, "me", "eu")).isSameAs(successor);
        assertThat(subscriptions.find(2)).isNull();
        assertThat(subscriptions.find(3)).isSameAs(successor);
    }

    /** With keys that have no order, this takes billions of comparisons. */
    @Test
    @Timeout(value = 15, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void namesWithOneHashAreFoundWithoutComparingThemAll() {
        int count = 1 << 16;
        for (int id = count; id < 2 * count; id++) add(id, "", colliding(id), true);

        for (int id = count; id < 2 * count; id++)
            assertThat(subscriptions.find(true, "", colliding(id)).id()).isEqualTo(id);
    }

    private static String colliding(int number) {
        return Integer.toBinaryString(number).replace("0", "Aa").replace("1", "BB");
    }

    @Test
    void aDurableSubscriptionNeedsAName() {
        assertThatThrownBy(() -> add(2, "me", "", true)).hasMessageContaining("needs a name");
    }
}
