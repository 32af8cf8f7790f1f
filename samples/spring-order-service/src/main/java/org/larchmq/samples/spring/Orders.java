package org.larchmq.samples.spring;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.spring.LarchTemplate;
import org.larchmq.spring.OutboundMessage;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Stores orders. Their messages are delivered if, and only if, the database transaction commits. */
@NullMarked
@Service
class Orders {
    private final JdbcClient database;
    private final LarchTemplate larch;
    private final History history;

    Orders(JdbcClient database, LarchTemplate larch, History history) {
        this.database = database;
        this.larch = larch;
        this.history = history;
    }

    @Transactional
    void place(long id, int quantity) {
        String order = Long.toString(id);
        larch.sendBatch(List.of(
                OutboundMessage.toQueue("orders", order).group(order).tag("created"),
                OutboundMessage.toQueue("orders", order)
                        .group(order)
                        .tag("paid")
                        .property("quantity", quantity)));
        larch.sendDelayed("reminders", order, Duration.ofSeconds(2));
        // A duplicate id or an invalid quantity fails here, which discards the three messages above.
        database.sql("INSERT INTO orders VALUES (?, ?)").params(id, quantity).update();
        history.add(id, "placed");
    }
}
