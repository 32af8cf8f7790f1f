package org.larchmq.samples.extensions;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.extension.LarchExtensions;

/**
 * Loses a table of order states, and rebuilds it by replaying the events. Argument: URL of the broker. Turn retention on first:
 *
 * <pre>
 * larchmq destination set queue://order-events retention.time 7d --data data
 * </pre>
 */
@NullMarked
public final class RebuildTable {
    private RebuildTable() {}

    public static void main(String[] arguments) throws JMSException, SQLException {
        String url = arguments.length > 0 ? arguments[0] : "failover:(tcp://127.0.0.1:5680)";
        run(new LarchConnectionFactory(url), System.out);
    }

    static void run(ConnectionFactory factory, PrintStream out) throws JMSException, SQLException {
        try (JMSContext context = factory.createContext(JMSContext.CLIENT_ACKNOWLEDGE);
                Connection database = DriverManager.getConnection("jdbc:h2:mem:");
                Statement sql = database.createStatement()) {
            sql.execute("CREATE TABLE ORDERS (ID VARCHAR PRIMARY KEY, STATE VARCHAR)");
            Queue events = context.createQueue("order-events");
            publish(context, events, "order-4711", "placed", "paid", "shipped");
            publish(context, events, "order-4712", "placed", "cancelled");
            applyPending(context, events, database);
            out.println("built: " + rows(sql));

            sql.execute("DELETE FROM ORDERS");
            out.println("lost: " + rows(sql));

            long replayed =
                    LarchExtensions.of(context).seek(events).toBeginning().messages();
            applyPending(context, events, database);
            out.println("rebuilt from " + replayed + " events: " + rows(sql));
        }
    }

    /** The message group keeps the events of one order in sequence, in a replay too. */
    private static void publish(JMSContext context, Queue events, String order, String... states) {
        JMSProducer producer = context.createProducer().setProperty("JMSXGroupID", order);
        for (String state : states) producer.send(events, state);
    }

    /** An upsert, so that an event may arrive twice. Closes its consumer, since a seek needs an idle queue. */
    private static void applyPending(JMSContext context, Queue events, Connection database)
            throws JMSException, SQLException {
        try (JMSConsumer consumer = context.createConsumer(events);
                PreparedStatement upsert = database.prepareStatement("MERGE INTO ORDERS KEY (ID) VALUES (?, ?)")) {
            for (Message event = consumer.receiveNoWait(); event != null; event = consumer.receiveNoWait()) {
                upsert.setString(1, event.getStringProperty("JMSXGroupID"));
                upsert.setString(2, event.getBody(String.class));
                upsert.executeUpdate();
                event.acknowledge();
            }
        }
    }

    private static List<String> rows(Statement sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (ResultSet result = sql.executeQuery("SELECT ID, STATE FROM ORDERS ORDER BY ID")) {
            while (result.next()) rows.add(result.getString("ID") + " " + result.getString("STATE"));
        }
        return rows;
    }
}
