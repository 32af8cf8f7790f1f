package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.access.Caller;

class RecentScrapersTest {
    private final RecentScrapers scrapers = new RecentScrapers();

    private boolean isNew(String user, int host, int minute) {
        return scrapers.add(new Caller(user, "192.0.2." + host, "http", false), TimeUnit.MINUTES.toNanos(minute));
    }

    @Test
    void eachUserAndAddressIsNewOnceAnHour() {
        assertThat(isNew("ann", 1, 0)).isTrue();
        assertThat(isNew("ann", 2, 0)).isTrue();
        assertThat(isNew("bob", 1, 0)).isTrue();
        assertThat(isNew("ann", 1, 59)).isFalse();
        assertThat(isNew("ann", 1, 60)).isTrue();
    }

    @Test
    void aFullMemoryNeitherGrowsNorHidesANewScraper() {
        for (int i = 0; i < RecentScrapers.MOST; i++) isNew("user" + i, 1, 0);
        assertThat(isNew("ann", 1, 0)).isTrue();
        assertThat(isNew("ann", 1, 0)).isTrue();
        assertThat(isNew("user0", 1, 0)).isFalse();
    }
}
