import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.BufferedReader;
import java.io.InputStreamReader;

/**
 * Tries each line "USER ACTION NAME" of standard input, and prints those that the broker allows. The arguments are the class of a
 * connection factory and its URL. The user "-" does not log in. The actions "take", "resume" and "fail" also need a message,
 * and the last two have a further word: the subscription of the client ID "app.1", or the number of deliveries to roll back.
 */
class Permissions {
    private static final String REFUSAL = "(?is).*(SecurityException|does not have permission|lacks the permission|not authorized).*";

    public static void main(String[] arguments) throws Exception {
        var factory = (ConnectionFactory) Class.forName(arguments[0]).getConstructor(String.class).newInstance(arguments[1]);
        for (String line : new BufferedReader(new InputStreamReader(System.in)).lines().toList()) {
            String[] words = line.split(" ");
            String user = words[0];
            boolean isConnected = false;
            try (Connection connection = user.equals("-") ? factory.createConnection() : factory.createConnection(user, "secret-" + user)) {
                connection.setClientID(words[1].equals("resume") ? "app.1" : "probe-" + System.nanoTime());
                connection.start();
                isConnected = true;
                attempt(connection.createSession(words[1].equals("fail"), Session.AUTO_ACKNOWLEDGE), words);
                System.out.println(line);
            } catch (JMSException e) {
                // Classic can close the socket before its client has read why a login was refused.
                if ((isConnected || !user.equals("-")) && !(e + " " + e.getCause()).matches(REFUSAL)) {
                    System.err.println(line + " failed for another reason: " + e);
                    System.exit(1);
                }
            }
        }
        System.exit(0);
    }

    private static void attempt(Session session, String[] words) throws JMSException {
        String action = words[1];
        String name = words[2];
        switch (action) {
            case "send" -> session.createProducer(session.createQueue(name)).send(session.createMessage());
            case "consume" -> session.createConsumer(session.createQueue(name)).receiveNoWait();
            case "browse" -> session.createBrowser(session.createQueue(name)).getEnumeration().hasMoreElements();
            case "publish" -> session.createProducer(session.createTopic(name)).send(session.createMessage());
            case "subscribe" -> session.createConsumer(session.createTopic(name)).receiveNoWait();
            case "subscribe-durably" -> {
                session.createDurableSubscriber(session.createTopic(name), "probe").close();
                session.unsubscribe("probe");
            }
            case "temporary" -> session.createConsumer(session.createTemporaryQueue()).receiveNoWait();
            case "take" -> receive(session.createConsumer(session.createQueue(name)), name);
            case "resume" -> receive(session.createDurableSubscriber(session.createTopic(name), words[3]), name);
            case "fail" -> {
                MessageConsumer consumer = session.createConsumer(session.createQueue(name));
                for (int i = 1; i <= Integer.parseInt(words[3]); i++) {
                    receive(consumer, name + " at attempt " + i);
                    session.rollback();
                }
            }
            default -> throw new IllegalArgumentException(action);
        }
    }

    private static void receive(MessageConsumer consumer, String source) throws JMSException {
        if (consumer.receive(60_000) == null) throw new JMSException("no message from " + source);
    }
}
