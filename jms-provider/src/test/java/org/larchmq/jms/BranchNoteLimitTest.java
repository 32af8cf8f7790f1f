package org.larchmq.jms;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.jms.extension.LarchMessages;
import org.slf4j.LoggerFactory;

/** The broker remembers a limited number of {@code onReturn} requests for the messages in XA branches. */
@NullMarked
@Tag("slow")
class BranchNoteLimitTest extends XaFixture {
    private static final int MESSAGES = 10_002;

    @Test
    void requestsBeyondTheLimitAreLoggedOnce() throws Exception {
        List<String> warnings = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().startsWith("LMQ267")) warnings.add(event.getFormattedMessage());
            }
        };
        Logger log = (Logger) LoggerFactory.getLogger("org.larchmq.broker");
        appender.start();
        log.addAppender(appender);
        open.add(() -> log.detachAppender(appender));
        Session sender = connect().createSession(Session.SESSION_TRANSACTED);
        send(sender, "orders", Collections.nCopies(MESSAGES, "order").toArray(String[]::new));
        sender.commit();
        XASession session = connect().createXASession();
        MessageConsumer consumer = session.createConsumer(session.createQueue("orders"));
        Xid xid = newXid();

        session.getXAResource().start(xid, XAResource.TMNOFLAGS);
        for (int i = 0; i < MESSAGES; i++)
            LarchMessages.onReturn(consumer.receive(10_000)).retryAfter(Duration.ofHours(1));
        session.getXAResource().end(xid, XAResource.TMSUCCESS);
        session.getXAResource().commit(xid, true);

        assertThat(warnings).singleElement().asString().contains("orders", "onReturn");
    }
}
