package org.larchmq.servers.speed;

import jakarta.annotation.Resource;
import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.EJB;
import jakarta.ejb.EJBException;
import jakarta.ejb.MessageDriven;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Queue;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** Puts each message into a table and sends it on, in one transaction; those without a text are only taken. */
@MessageDriven(
        activationConfig =
                @ActivationConfigProperty(propertyName = "destinationType", propertyValue = "jakarta.jms.Queue"))
public class Runner implements MessageListener {
    @Resource(name = "jms/broker")
    private ConnectionFactory broker;

    @Resource(name = "jms/out")
    private Queue out;

    @Resource(name = "jdbc/orders")
    private DataSource database;

    @Resource
    private TransactionSynchronizationRegistry transaction;

    @EJB
    private Course course;

    private Supplier<Lap> laps;

    @Override
    public void onMessage(Message message) {
        try {
            if (laps == null) laps = course.laps();
            Lap lap = laps.get();
            lap.awaitBegin();
            lap.work();
            String text = message.getBody(String.class);
            if (!text.isEmpty()) moveOn(text);
            transaction.registerInterposedSynchronization(new Count(lap));
        } catch (InterruptedException | JMSException | SQLException e) {
            throw new EJBException(e);
        }
    }

    private void moveOn(String text) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement insert = connection.prepareStatement("INSERT INTO COURSE VALUES (?)")) {
            insert.setString(1, text);
            insert.executeUpdate();
        }
        try (JMSContext context = broker.createContext()) {
            context.createProducer().send(out, text);
        }
    }

    private record Count(Lap lap) implements Synchronization {
        @Override
        public void beforeCompletion() {
            // only the end counts
        }

        @Override
        public void afterCompletion(int status) {
            if (status == Status.STATUS_COMMITTED) lap.committed();
        }
    }
}
