package org.larchmq.external;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.List;
import org.larchmq.spring.LarchTemplate;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/** Sends numbers through two queues and a listener. It has no retry logic and no messaging configuration. */
@SpringBootApplication
class Pipeline {
    private final JmsTemplate jms;
    private final LarchTemplate larch;
    private final JdbcTemplate database;

    Pipeline(JmsTemplate jms, LarchTemplate larch, JdbcTemplate database) {
        this.jms = jms;
        this.larch = larch;
        this.database = database;
        database.execute("CREATE TABLE sent (id INT PRIMARY KEY)");
    }

    void send(int id) {
        jms.convertAndSend("in", Integer.toString(id));
        database.update("INSERT INTO sent VALUES (?)", id);
    }

    @Transactional
    void sendInTransaction(int id) {
        database.update("INSERT INTO sent VALUES (?)", id);
        larch.sendOrdered("in", Integer.toString(id), "group" + id % 50);
        if (id % 5 == 0) TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
    }

    List<Integer> sent() {
        return database.queryForList("SELECT id FROM sent", Integer.class);
    }

    @JmsListener(destination = "in", concurrency = "3")
    void forward(int id, Message message) throws JMSException {
        jms.convertAndSend("out", Integer.toString(id));
        if (id % 23 == 0 && !message.getJMSRedelivered()) throw new IllegalStateException("the first attempt fails");
    }
}
