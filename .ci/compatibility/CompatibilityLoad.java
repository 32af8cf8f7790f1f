import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.TransactionRolledBackRuntimeException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.larchmq.jms.LarchConnectionFactory;

/**
 * The client of {@code .ci/soak.d/compatibility}; its arguments are URL and NAME. Each round sends a numbered message to a queue,
 * a topic and, in a transaction, a backlog that is read only at the end. It appends a byte to NAME.progress per round, and finishes
 * when NAME.stop exists.
 */
public final class CompatibilityLoad {
    static final String BODY = "x".repeat(4096);
    static final long RECEIVE_TIMEOUT_MILLIS = 120_000;
    static final long PAUSE_MILLIS = 50;

    private CompatibilityLoad() {}

    public static void main(String[] arguments) throws Exception {
        ConnectionFactory factory = new LarchConnectionFactory(arguments[0]);
        String name = arguments[1];
        try (JMSContext context = factory.createContext();
                JMSContext transacted = context.createContext(JMSContext.SESSION_TRANSACTED);
                OutputStream progress = Files.newOutputStream(Path.of(name + ".progress"))) {
            var queue = new Sequence(context.createConsumer(context.createQueue(name)));
            var topic = new Sequence(context.createSharedDurableConsumer(context.createTopic(name), name));
            int rounds = 0;
            while (!Files.exists(Path.of(name + ".stop"))) {
                rounds++;
                JMSProducer producer = context.createProducer().setProperty("number", rounds);
                producer.send(context.createTopic(name), BODY);
                producer.setProperty("JMSXGroupID", "group").send(context.createQueue(name), BODY);
                commit(transacted, name + ".backlog", rounds);
                queue.receiveUpTo(rounds);
                topic.receiveUpTo(rounds);
                progress.write('.');
                Thread.sleep(PAUSE_MILLIS);
            }
            var backlog = new Sequence(context.createConsumer(context.createQueue(name + ".backlog")));
            backlog.receiveUpTo(rounds);
            int received = 0;
            int redelivered = 0;
            for (Sequence sequence : List.of(queue, topic, backlog)) {
                received += sequence.last;
                redelivered += sequence.redelivered;
            }
            System.out.printf(
                    "%s: %d confirmed, %d received in order, %d redelivered%n",
                    name, 3 * rounds, received, redelivered);
        }
    }

    private static void commit(JMSContext transacted, String queue, int number) {
        while (true) {
            try {
                transacted.createProducer().setProperty("number", number).send(transacted.createQueue(queue), BODY);
                transacted.commit();
                return;
            } catch (TransactionRolledBackRuntimeException e) {
                System.out.println("Repeating transaction " + number + ": " + e.getMessage());
            }
        }
    }

    /** Checks that a consumer gets 1, 2, 3 and so on, and a number twice only with JMSRedelivered. */
    static final class Sequence {
        private final JMSConsumer consumer;
        private int last;
        private int redelivered;

        Sequence(JMSConsumer consumer) {
            this.consumer = consumer;
        }

        void receiveUpTo(int confirmed) throws JMSException {
            while (last < confirmed) {
                Message message = consumer.receive(RECEIVE_TIMEOUT_MILLIS);
                if (message == null) throw new AssertionError("message " + (last + 1) + " is lost");
                int number = message.getIntProperty("number");
                if (!BODY.equals(message.getBody(String.class))) throw new AssertionError(number + " is corrupt");
                if (number == last + 1) last = number;
                else if (number <= last && message.getJMSRedelivered()) redelivered++;
                else throw new AssertionError(message.getJMSDestination() + " has " + number + " after " + last);
            }
        }
    }
}
