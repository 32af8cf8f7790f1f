package org.larchmq.cluster.member;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** What operators read in the logs of all members of a test. */
public final class SaidInLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("org.larchmq");
    private final Logger ofCluster = (Logger) LoggerFactory.getLogger("org.larchmq.cluster");
    private final Level levelBefore = ofCluster.getLevel();

    public SaidInLog() {
        start();
        ofCluster.setLevel(Level.INFO);
        logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        lines.add(event.getFormattedMessage());
    }

    /** Waits until a line has all of these parts. */
    void await(String... parts) {
        TestMember.await(
                String.join(" ... ", parts),
                () -> lines.stream().anyMatch(line -> List.of(parts).stream().allMatch(line::contains)));
    }

    public List<String> lines(String part) {
        return lines.stream().filter(line -> line.contains(part)).toList();
    }

    long count(String part) {
        return lines(part).size();
    }

    @Override
    public void close() {
        logger.detachAppender(this);
        ofCluster.setLevel(levelBefore);
    }
}
