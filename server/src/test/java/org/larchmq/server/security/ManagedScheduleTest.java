package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Destination;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityRuntimeException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.BrokerStartException;
import org.larchmq.broker.access.Mechanism;
import org.larchmq.broker.settings.TlsSettings;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.Schedule;
import org.larchmq.jms.extension.Schedule.Filter;

/** An application lists and cancels the delayed messages of the destinations that its user may manage. */
@Timeout(120)
class ManagedScheduleTest {
    private static final Filter REMINDERS = new Filter("queue://reminders", null, null);

    private final List<JMSContext> contexts = new ArrayList<>();
    private SecuredBroker server;
    private JMSContext sender;

    @BeforeEach
    void start(@TempDir Path directory) throws BrokerStartException {
        server = new SecuredBroker(directory, TlsSettings.NONE, Mechanism.SCRAM_SHA_256);
        sender = connect("sam", "send,consume,browse,create,delete", "#");
        sendForTomorrow(sender.createQueue("reminders"));
        sendForTomorrow(sender.createQueue("reminders"));
        sendForTomorrow(sender.createQueue("invoices"));
    }

    @AfterEach
    void stop() {
        contexts.forEach(JMSContext::close);
        server.close();
    }

    private JMSContext connect(String user, String permissions, String pattern) {
        server.addUser(user, permissions, pattern);
        JMSContext context = server.connect(user, JMSContext.AUTO_ACKNOWLEDGE);
        contexts.add(context);
        return context;
    }

    private void sendForTomorrow(Destination destination) {
        sender.createProducer().setDeliveryDelay(TimeUnit.DAYS.toMillis(1)).send(destination, "text");
    }

    private Schedule managerOf(String pattern) {
        return LarchExtensions.of(connect("mia", "manage", pattern)).schedule();
    }

    private static void assertRefused(Schedule schedule, Filter filter) {
        List<Runnable> calls = List.of(
                () -> schedule.list(filter, ""),
                () -> schedule.cancelAll(filter, true),
                () -> schedule.cancelAll(filter, false));
        for (Runnable call : calls) {
            assertThatThrownBy(call::run)
                    .isInstanceOf(JMSSecurityRuntimeException.class)
                    .hasMessageContaining("the permission 'manage'");
        }
    }

    @Test
    void theManagerOfAQueueListsAndCancelsItsMessagesAndTheAuditSaysSo() throws Exception {
        Schedule schedule = managerOf("queue://reminders");
        assertThat(schedule.list(REMINDERS, "").messages()).hasSize(2);
        assertThat(schedule.cancelAll(REMINDERS, false)).isEqualTo(2);
        assertThat(schedule.list(REMINDERS, "").messages()).isEmpty();
        SecuredBroker.await(() -> auditOf("mia").contains("\"action\":\"cancel\""));
    }

    private String auditOf(String user) throws Exception {
        return String.join("\n", server.security.audit().newest(user, "", 10).lines());
    }

    @Test
    void theManagerOfAQueueReachesNoOtherDestination() {
        Schedule schedule = managerOf("queue://reminders");
        assertRefused(schedule, new Filter("queue://invoices", null, null));
        assertRefused(schedule, new Filter("topic://reminders", null, null));
        assertRefused(schedule, Filter.ALL);
    }

    @Test
    void theManagerOfAllQueuesReachesNoTemporaryOne() throws JMSException {
        String name = sender.createTemporaryQueue().getQueueName();
        assertRefused(managerOf("queue://#"), new Filter("queue://" + name, null, null));
    }

    @Test
    void onlyTheManagerOfEverythingNeedsNoDestination() {
        Schedule ofSender = LarchExtensions.of(sender).schedule();
        assertRefused(ofSender, REMINDERS);
        assertRefused(ofSender, Filter.ALL);
        assertThat(managerOf("#").cancelAll(Filter.ALL, false)).isEqualTo(3);
    }
}
