package org.larchmq.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.session.SeekRequest;
import org.larchmq.broker.session.SeekRequest.AtTime;

/** A retained range does not claim messages that expiry has removed. */
class ExpiredRangeTest extends RetainedOrders {
    /** Who finds that a retained message has expired. */
    enum Finder {
        SWEEP,
        DELIVERY,
        RELOCATION,
        TIME_TO_LIVE_OF_MOVED_MESSAGES
    }

    @BeforeEach
    void retain() {
        set("retention.time", "1h");
    }

    private AtTime aSecondLater() {
        pass(1_000);
        return new AtTime(clock.currentTimeMillis());
    }

    private SeekRequest.Result dryRun(SeekRequest.Position to) {
        return broker.administer(admin -> admin.seek(new SeekRequest(MessageSource.queue("orders"), to, true, false)));
    }

    private void expireOneMessage(Finder finder) {
        if (finder == Finder.TIME_TO_LIVE_OF_MOVED_MESSAGES) {
            producer.send(producer.queue("other"), message().encode(0, 0), code -> {});
            broker.run();
            admin("change move 1\tbegin\tother\t" + orders().name() + "\t");
            set("expiry.timeToLive", "1s");
        } else {
            send(message().expiresAfter(100));
        }
        pass(200);
        switch (finder) {
            case SWEEP, TIME_TO_LIVE_OF_MOVED_MESSAGES -> pass(20_000);
            case RELOCATION -> relocateAll();
            case DELIVERY -> {
                set("expiry.queue", "expired");
                drain();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void seekIntoTheEmptiedRangeIsRefused(Finder finder) {
        AtTime before = aSecondLater();
        expireOneMessage(finder);
        assertThat(retained()).isEmpty();
        crashAndLoseCatalog();

        assertThat(retention().sinceMillis()).isEqualTo(before.millis() + 1);
        assertThat(retention().isTruncated()).isTrue();
        assertThatThrownBy(() -> dryRun(before)).hasMessageContaining("outside the retained range");
    }

    @Test
    void olderMessagesStayReachableWithAWarningUntilTheGapHasAgedOut() {
        send(message());
        pass(600_000);
        AtTime second = aSecondLater();
        send(message());
        pass(600_000);
        send(message().expiresAfter(30_000));
        AtTime afterGap = aSecondLater();
        send(message());
        drain();
        pass(2_700_000); // trims the first message

        assertThat(retained()).containsExactly(2, 4);
        assertThat(dryRun(second).messages()).isEqualTo(2);
        assertThat(dryRun(second).warnings()).singleElement().asString().contains("complete only from");
        assertThat(dryRun(new SeekRequest.Beginning()).warnings()).hasSize(1);
        assertThat(dryRun(afterGap).warnings()).isEmpty();

        send(message());
        pass(1_200_000);
        assertThat(retained()).containsExactly(5);
        assertThat(retention().isTruncated()).isFalse();
    }
}
