package org.larchmq.server.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TimeLimitTest {
    private long nowSeconds;

    private TimeLimit start(Duration fixed) {
        TimeLimit limit = new TimeLimit(fixed, () -> TimeUnit.SECONDS.toNanos(nowSeconds));
        limit.start();
        return limit;
    }

    private void read(TimeLimit limit, int seconds, boolean isFirst) {
        limit.beginRead();
        nowSeconds += seconds;
        assertThat(limit.isExceeded()).isFalse();
        limit.endRead(isFirst);
    }

    @Test
    void onlyTheFirstReadOfMessagesExtendsTheDefault() {
        TimeLimit limit = start(null);
        read(limit, 100, true);
        read(limit, 410, false);
        assertThat(limit.isExceeded()).isFalse();

        read(limit, 1, false);
        assertThat(limit.isExceeded()).isTrue();
        assertThat(limit.refusal().getMessage()).contains("time limit of 510 s");
    }

    @Test
    void waitingForTheReaderOfTheOutputDoesNotCountAndAnAbandonedQueryPrintsNothing() {
        TimeLimit limit = start(Duration.ofSeconds(5));
        StringWriter pager = new StringWriter() {
            @Override
            public void flush() {
                nowSeconds += 3600;
                assertThat(limit.isExceeded()).isFalse();
            }
        };
        PrintWriter out = limit.excluding(new PrintWriter(pager));
        out.print("first");
        assertThat(limit.isExceeded()).isFalse();

        nowSeconds += 6;
        assertThat(limit.isExceeded()).isTrue();
        out.print("second");
        assertThat(out.checkError()).isTrue();
        assertThat(pager).hasToString("first");
    }

    @Test
    void zeroMeansNoLimit() {
        TimeLimit limit = start(Duration.ZERO);
        nowSeconds += 1_000_000;
        assertThat(limit.isExceeded()).isFalse();
    }
}
