package org.larchmq.samples.extensions;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.OutboxTable;
import org.larchmq.jms.extension.TransactionalProducer;

/** Sends a message if, and only if, its order is in the database. Argument: URL of the broker. */
public final class OrderWithDatabase {
    private static final String DATABASE = "jdbc:h2:mem:shop;DB_CLOSE_DELAY=-1";

    private OrderWithDatabase() {}

    public static void main(String[] arguments) throws SQLException {
        String url = arguments.length > 0 ? arguments[0] : "failover:(tcp://127.0.0.1:5680)";
        run(new LarchConnectionFactory(url), System.out);
    }

    static void run(ConnectionFactory factory, PrintStream out) throws SQLException {
        Orders orders = new Orders();
        try (JMSContext context = factory.createContext()) {
            Queue shipping = context.createQueue("shipping");

            TransactionalProducer producer = LarchExtensions.of(context).transactional("shop", orders);
            for (int larches : new int[] {3, -1, 5}) {
                var outcome = producer.send(shipping, context.createTextMessage("ship " + larches), larches);
                out.println("an order of " + larches + " larches: " + outcome.state());
            }
            var consumer = context.createConsumer(shipping);
            for (int i = 0; i < 2; i++) out.println("received: " + consumer.receiveBody(String.class, 10_000));
        }
    }

    /** Keeps orders, and remembers in the same transactions which messages belong to them. */
    private static final class Orders implements LocalTransactionListener {
        private final OutboxTable outbox = new OutboxTable();

        Orders() throws SQLException {
            try (Connection connection = DriverManager.getConnection(DATABASE);
                    Statement statement = connection.createStatement()) {
                outbox.create(connection);
                statement.execute("CREATE TABLE ORDERS (LARCHES INT CHECK (LARCHES > 0))");
            }
        }

        @Override
        public Decision execute(HalfMessage half, Object larches) throws SQLException {
            try (Connection connection = DriverManager.getConnection(DATABASE);
                    Statement statement = connection.createStatement()) {
                connection.setAutoCommit(false);
                outbox.enter(connection, half.id());
                statement.execute("INSERT INTO ORDERS VALUES (" + larches + ")");
                connection.commit();
                return Decision.COMMIT; // the client verifies this with check(): a commit can roll back silently
            } catch (SQLException e) {
                return check(half); // perhaps only the answer to the commit was lost
            }
        }

        @Override
        public Decision check(HalfMessage half) throws SQLException {
            try (Connection connection = DriverManager.getConnection(DATABASE)) {
                return outbox.decide(connection, half.id());
            }
        }
    }
}
