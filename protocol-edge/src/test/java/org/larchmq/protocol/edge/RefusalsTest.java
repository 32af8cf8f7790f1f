package org.larchmq.protocol.edge;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.larchmq.message.ErrorCode;
import org.slf4j.LoggerFactory;

class RefusalsTest {
    @Test
    void aRepeatedReasonHidesNoOtherAndAFloodIsBounded() {
        Logger logger = (Logger) LoggerFactory.getLogger(Refusals.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        var peer = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        var nanos = new AtomicLong();
        var refusals = new Refusals(nanos::get);
        log.start();
        logger.addAppender(log);
        try {
            for (int minute = 0; minute < 2; minute++) {
                nanos.set(TimeUnit.MINUTES.toNanos(minute));
                log.list.clear();
                for (int i = 0; i < 100; i++) refusals.report(peer, ErrorCode.AUTHORIZATION, "gateway");
                refusals.report(peer, ErrorCode.AUTHORIZATION, "bridge");
                assertThat(log.list).hasSize(2).last().asString().contains("bridge", "99 more");
                for (int i = 0; i < 100; i++) refusals.report(peer, ErrorCode.PROTOCOL, "reason " + i);
                assertThat(log.list).hasSize(60);
            }
        } finally {
            logger.detachAppender(log);
        }
    }

    @Test
    void aReasonThatQuotesAStrangerIsCut() {
        Logger logger = (Logger) LoggerFactory.getLogger(Refusals.class);
        ListAppender<ILoggingEvent> said = new ListAppender<>();
        var peer = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        said.start();
        logger.addAppender(said);
        try {
            new Refusals().report(peer, ErrorCode.PROTOCOL, "Illegal server name " + "x".repeat(30_000));
        } finally {
            logger.detachAppender(said);
        }
        assertThat(said.list).hasSize(1);
        String line = said.list.get(0).getFormattedMessage();
        assertThat(line).contains("Illegal server name").endsWith("x...").hasSizeLessThan(1_000);
    }
}
