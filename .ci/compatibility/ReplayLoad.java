import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import jakarta.jms.TransactionRolledBackRuntimeException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.extension.LarchExtensions;

/**
 * Like {@link CompatibilityLoad}, for retention and deduplication. Each round commits a numbered message to a queue and a topic on
 * different shards, and resends an earlier one. At the end, a replay of the queue and of a wildcard subscription must have every
 * number exactly once.
 */
public final class ReplayLoad {
    private ReplayLoad() {}

    public static void main(String[] arguments) throws Exception {
        String name = arguments[1];
        try (JMSContext context = new LarchConnectionFactory(arguments[0]).createContext();
                JMSContext transacted = context.createContext(JMSContext.SESSION_TRANSACTED);
                OutputStream progress = Files.newOutputStream(Path.of(name + ".progress"))) {
            Queue queue = context.createQueue("payments." + name);
            Topic pattern = context.createTopic("prices." + name + ".>");
            List<Destination> targets = List.of(queue, context.createTopic("prices." + name + ".eur"));
            int rounds = 0;
            try (JMSConsumer payments = context.createConsumer(queue);
                    JMSConsumer prices = context.createSharedDurableConsumer(pattern, name)) {
                var sequences =
                        List.of(new CompatibilityLoad.Sequence(payments), new CompatibilityLoad.Sequence(prices));
                while (!Files.exists(Path.of(name + ".stop"))) {
                    rounds++;
                    commit(transacted, targets, rounds);
                    send(context, targets, (rounds + 1) / 2); // an ID that another release may have stored
                    for (var sequence : sequences) sequence.receiveUpTo(rounds);
                    progress.write('.');
                    Thread.sleep(CompatibilityLoad.PAUSE_MILLIS);
                }
            }

            send(context, targets, rounds + 1); // a stored duplicate would come before it
            LarchExtensions.of(context).seek(queue).toBeginning();
            expectEachOnce(context.createConsumer(queue), rounds + 1);
            LarchExtensions.of(context).seek(pattern, name).toBeginning();
            expectEachOnce(context.createSharedDurableConsumer(pattern, name), rounds + 1);
            System.out.printf("%s: %d duplicates dropped, %d replayed in order%n", name, 2 * rounds, 2 * rounds);
        }
    }

    private static void commit(JMSContext transacted, List<Destination> targets, int number) {
        while (true) {
            try {
                send(transacted, targets, number);
                transacted.commit();
                return;
            } catch (TransactionRolledBackRuntimeException e) {
                System.out.println("Repeating transaction " + number + ": " + e.getMessage());
            }
        }
    }

    private static void send(JMSContext context, List<Destination> targets, int number) {
        for (Destination target : targets) {
            context.createProducer()
                    .setProperty("number", number)
                    .setProperty("JMS_LARCH_DEDUP_ID", "id-" + number)
                    .send(target, CompatibilityLoad.BODY);
        }
    }

    private static void expectEachOnce(JMSConsumer consumer, int last) throws JMSException {
        for (int expected = 1; expected <= last; expected++) {
            Message message = consumer.receive(CompatibilityLoad.RECEIVE_TIMEOUT_MILLIS);
            if (message == null) throw new AssertionError("the replay ends before " + expected + " of " + last);
            int number = message.getIntProperty("number");
            if (number != expected)
                throw new AssertionError(message.getJMSDestination() + " replays " + number + " for " + expected);
        }
    }
}
