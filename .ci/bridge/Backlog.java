import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.Queue;

/** Fills a queue with messages of 1 KiB, or drains it in batches like the bridge's. Arguments: FACTORY URL fill|drain COUNT. */
public final class Backlog {
    private static final int BATCH = 500;

    public static void main(String[] arguments) throws Exception {
        var factory = (ConnectionFactory)
                Class.forName(arguments[0]).getConstructor(String.class).newInstance(arguments[1]);
        int count = Integer.parseInt(arguments[3]);
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue queue = context.createQueue("orders");
            JMSConsumer consumer = arguments[2].equals("drain") ? context.createConsumer(queue) : null;
            JMSProducer producer = context.createProducer();
            for (int i = 1; i <= count; i++) {
                if (consumer == null) producer.send(queue, new byte[1024]);
                else consumer.receive(60_000).getBody(byte[].class);
                if (i % BATCH != 0 && i != count) continue;
                context.commit();
                System.out.println(i);
            }
        }
    }
}
