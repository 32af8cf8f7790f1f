package org.larchmq.servers.speed;

import jakarta.annotation.Resource;
import jakarta.ejb.EJB;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.transaction.UserTransaction;
import java.io.IOException;
import java.sql.Connection;
import java.sql.Statement;
import javax.sql.DataSource;

/** Sends messages to the beans, and answers how many nanoseconds they took: {@code ?messages=300&text=hello&workMillis=0}. */
@WebServlet("/start")
public class Start extends HttpServlet {
    private static final long serialVersionUID = 1;
    private static final int AT_ONCE = 500;

    @Resource(name = "jms/broker")
    private transient ConnectionFactory broker;

    @Resource(name = "jms/in")
    private transient Queue in;

    @Resource(name = "jdbc/orders")
    private transient DataSource database;

    @Resource
    private transient UserTransaction transaction;

    @EJB
    private transient Course course;

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS COURSE (TEXT VARCHAR(100))");
            int messages = Integer.parseInt(request.getParameter("messages"));
            Lap lap = course.prepare(messages, Integer.parseInt(request.getParameter("workMillis")));
            for (int left = messages; left > 0; left -= AT_ONCE) {
                send(Math.min(left, AT_ONCE), request.getParameter("text"));
            }
            response.getWriter().print(lap.nanos());
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    private void send(int messages, String text) throws Exception {
        transaction.begin();
        try (JMSContext context = broker.createContext()) {
            for (int i = 0; i < messages; i++) context.createProducer().send(in, text);
        }
        transaction.commit();
    }
}
