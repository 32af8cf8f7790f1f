import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import org.larchmq.jms.LarchConnectionFactory;

/**
 * Sends or receives numbered messages as the user shop, and prints a line for each. Its arguments are URL and either {@code load}
 * or {@code backlog}; the password is in the variable PASSWORD. It ends at any input, and fails at any exception.
 *
 * <p>{@code load} sends each number to orders.live, which it consumes, and to orders.backlog, which {@code backlog} consumes.
 */
public final class Ledger {
    private static final long PAUSE_MILLIS = 50;
    private static final int MESSAGE_GROUPS = 32;

    private Ledger() {}

    public static void main(String[] arguments) throws Exception {
        boolean sends = arguments[1].equals("load");
        try (JMSContext context = new LarchConnectionFactory(arguments[0]).createContext("shop", System.getenv("PASSWORD"))) {
            JMSConsumer consumer = context.createConsumer(context.createQueue(sends ? "orders.live" : "orders.backlog"));
            int sent = 0;
            while (System.in.available() == 0) {
                if (sends) send(context, ++sent);
                String body;
                while ((body = consumer.receiveBody(String.class, PAUSE_MILLIS)) != null) {
                    System.out.println("received " + body);
                }
            }
        }
    }

    private static void send(JMSContext context, int number) {
        long startNanos = System.nanoTime();
        JMSProducer producer = context.createProducer().setProperty("JMSXGroupID", "group-" + number % MESSAGE_GROUPS);
        producer.send(context.createQueue("orders.live"), Integer.toString(number));
        producer.send(context.createQueue("orders.backlog"), Integer.toString(number));
        System.out.println("confirmed " + number + " after " + (System.nanoTime() - startNanos) / 1_000_000 + " ms");
    }
}
