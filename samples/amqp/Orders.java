import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.nio.charset.StandardCharsets;
import java.util.Scanner;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.message.JmsMessageSupport;

/** Sends and receives orders with Qpid JMS. See README.md. */
public final class Orders {
    public static void main(String[] args) throws JMSException {
        boolean receives = args.length == 3 && args[0].equals("receive");
        if (!receives && !(args.length == 2 && args[0].matches("send|batch"))) {
            System.err.println("usage: Orders send ADDRESS | batch ADDRESS | receive ADDRESS COUNT");
            System.exit(1);
        }
        String url = System.getenv().getOrDefault("AMQP_URL", "amqp://localhost:5672");
        var factory = new JmsConnectionFactory(System.getenv("AMQP_USER"), System.getenv("AMQP_PASSWORD"), url);
        int mode = args[0].equals("batch") ? JMSContext.SESSION_TRANSACTED : JMSContext.CLIENT_ACKNOWLEDGE;
        try (JMSContext context = factory.createContext(mode)) {
            Queue queue = context.createQueue(args[1]);
            if (receives) receive(context.createConsumer(queue), Integer.parseInt(args[2]));
            else send(context, queue);
        }
    }

    private static void send(JMSContext context, Queue queue) {
        Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
        while (input.hasNextLine()) {
            String line = input.nextLine();
            if (context.getTransacted()) {
                for (String word : line.split(" ")) context.createProducer().send(queue, word);
                context.commit();
            } else {
                context.createProducer().send(queue, line);
            }
            System.out.println("confirmed " + line);
        }
    }

    private static void receive(JMSConsumer consumer, int count) throws JMSException {
        for (int left = count; left > 0; ) {
            Message order = consumer.receive();
            String text = order.getBody(String.class);
            if (text.equals("busy") && !order.getJMSRedelivered()) {
                System.out.println("retrying " + text);
                order.setIntProperty(JmsMessageSupport.JMS_AMQP_ACK_TYPE, JmsMessageSupport.MODIFIED_FAILED);
            } else if (text.equals("invalid")) {
                System.out.println("rejected " + text);
                order.setIntProperty(JmsMessageSupport.JMS_AMQP_ACK_TYPE, JmsMessageSupport.REJECTED);
                left--;
            } else {
                System.out.println("processed " + text);
                left--;
            }
            order.acknowledge();
        }
    }
}
