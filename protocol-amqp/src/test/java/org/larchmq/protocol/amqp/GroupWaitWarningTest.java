package org.larchmq.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayDeque;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class GroupWaitWarningTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(GroupWaitWarning.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
    private final GroupWaitWarning warning = new GroupWaitWarning("client", (task, millis) -> timers.add(task));

    @BeforeEach
    void captureLog() {
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
    }

    @AfterEach
    void releaseLog() {
        logger.detachAppender(log);
        logger.setLevel(null);
    }

    @Test
    void shortTransactionsShareATimerAndAreNotReported() {
        for (int i = 0; i < 3; i++) warning.groupWaits("orders", () -> false);
        timers.remove().run();
        assertThat(timers).isEmpty();
        assertThat(log.list).isEmpty();
    }

    @Test
    void aTransactionThatStaysOpenIsReportedOnceAfterItsOwnWait() {
        warning.groupWaits("other", () -> false);
        warning.groupWaits("orders", () -> true);
        timers.remove().run();
        assertThat(log.list).isEmpty();

        timers.remove().run();
        warning.groupWaits("orders", () -> true);
        assertThat(timers).isEmpty();
        assertThat(log.list).singleElement().asString().contains("LMQ226", "'orders'", "ordering: none");
    }
}
