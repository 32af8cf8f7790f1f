import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.BufferedReader;
import java.io.InputStreamReader;

/**
 * Tries each line "USER ACTION NAME" of standard input, and prints those that the broker allows. The arguments are the class of a
 * connection factory and its URL. The user "-" does not log in.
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
                connection.setClientID("probe-" + System.nanoTime());
                connection.start();
                isConnected = true;
                attempt(connection.createSession(false, Session.AUTO_ACKNOWLEDGE), words[1], words[2]);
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

    private static void attempt(Session session, String action, String name) throws JMSException {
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
            default -> throw new IllegalArgumentException(action);
        }
    }
}
