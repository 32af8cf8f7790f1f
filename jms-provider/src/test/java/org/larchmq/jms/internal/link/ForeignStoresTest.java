package org.larchmq.jms.internal.link;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.larchmq.jms.internal.time.Clock;

class ForeignStoresTest implements Clock {
    private long seconds;

    @Override
    public long currentTimeMillis() {
        return TimeUnit.SECONDS.toMillis(seconds);
    }

    @Override
    public long nanoTime() {
        return TimeUnit.SECONDS.toNanos(seconds);
    }

    @Test
    void theConnectionFailsOnlyWhenItsUrlKeepsLeadingToOtherData() throws Exception {
        ForeignStores stores = new ForeignStores(this);
        stores.reject("a:1", true);
        seconds = 30;
        stores.reject("former-member:1", false);
        stores.throwIfFinal();
        stores.reject("a:1", true);
        assertThatThrownBy(stores::throwIfFinal).hasMessageContainingAll("a:1", "create a new connection");
    }
}
