package org.larchmq.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSContext;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.embedded.EmbeddedLarchMQ;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.OutboxTable;
import org.larchmq.jms.extension.Outgoing;
import org.larchmq.jms.extension.TransactionalProducer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** LarchTemplate in database transactions, on H2. */
@Timeout(120)
class TransactionalSendTest {
    @AutoClose
    final TestDatabase database;

    final ApplicationContextRunner runner;
    private final TransactionTemplate transaction;

    TransactionalSendTest() {
        database = new TestDatabase(product());
        runner = Applications.runner()
                .withBean(DataSource.class, () -> database.pool, definition -> definition.setDestroyMethodName(""));
        transaction = new TransactionTemplate(new DataSourceTransactionManager(database.pool));
    }

    TestDatabase.Product product() {
        return TestDatabase.Product.H2;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void messagesFollowTheTransactionWithAPoolOfOne(boolean autoCommit) {
        database.pool.setMaximumPoolSize(1);
        database.pool.setAutoCommit(autoCommit);
        transaction.setIsolationLevel(TransactionDefinition.ISOLATION_SERIALIZABLE);
        runner.run(context -> {
            LarchTemplate larch = context.getBean(LarchTemplate.class);
            transaction.executeWithoutResult(status -> {
                larch.send("q", "rolled back");
                status.setRollbackOnly();
            });
            transaction.executeWithoutResult(status -> {
                larch.sendOrdered("q", "created", "42");
                Object savepoint = status.createSavepoint();
                larch.send("q", "undone");
                status.rollbackToSavepoint(savepoint);
                larch.sendBatch("q", List.of("paid", "shipped"));
                assertThat(Queues.of(context).bodies("q")).isEmpty();
            });
            assertThat(Queues.of(context).bodies("q")).containsExactly("created", "paid", "shipped");
        });
    }

    @Test
    void transactionCallbacksCanSend() {
        runner.run(context -> {
            LarchTemplate larch = context.getBean(LarchTemplate.class);
            transaction.executeWithoutResult(status ->
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void beforeCommit(boolean readOnly) {
                            larch.send("q", "before");
                        }

                        @Override
                        public void afterCompletion(int result) {
                            larch.send("q", "after");
                        }
                    }));
            assertThat(Queues.of(context).bodies("q")).containsExactlyInAnyOrder("before", "after");
        });
    }

    @Test
    void missingTableFailsTheSend() {
        runner.withPropertyValues("larchmq.outbox.create-table=false").run(context -> {
            LarchTemplate larch = context.getBean(LarchTemplate.class);
            assertThatThrownBy(() -> transaction.execute(status -> larch.send("q", "order")))
                    .isInstanceOf(DataAccessException.class)
                    .hasMessageContaining("outbox table LARCH_OUTBOX");
            assertThat(Queues.of(context).bodies("q")).isEmpty();
        });
    }

    @Test
    void restartedApplicationAnswersCheckBacksWithoutSending() throws Exception {
        OutboxTable table = new OutboxTable();
        var aWeekLater = new OutboxCheckBack(
                table, database.pool, Duration.ofDays(7), Clock.offset(Clock.systemUTC(), Duration.ofDays(7)));
        try (EmbeddedLarchMQ broker =
                Applications.configure(EmbeddedLarchMQ.builder()).start()) {
            List<HalfMessage> halves;
            try (JMSContext crashed = broker.connectionFactory().createContext();
                    var connection = database.begin()) {
                TransactionalProducer producer = LarchExtensions.of(crashed).transactional("shop", aWeekLater);
                halves = Stream.of("abandoned", "committed")
                        .map(text -> producer.prepare(
                                List.of(new Outgoing(crashed.createQueue("q"), crashed.createTextMessage(text)))))
                        .toList();
                table.create(connection);
                table.enter(connection, halves.get(1).id());
                connection.commit();
            }
            runner.withPropertyValues("larchmq.broker-url=" + broker.uri()).run(context -> {
                await().atMost(Applications.WAIT).until(() -> database.count("LARCH_OUTBOX") == 2);
                assertThat(Queues.of(context).take("q").getBody(String.class)).isEqualTo("committed");
                assertThat(Queues.of(context).bodies("q")).isEmpty();

                database.jdbc.update("UPDATE LARCH_OUTBOX SET ENTERED_AT = '2020-01-01 00:00:00' WHERE OUTCOME = 'C'");
                context.getBean(JdbcOutbox.class).deleteOldRows();
                assertThat(database.count("LARCH_OUTBOX")).isOne();
                assertThatThrownBy(() -> aWeekLater.check(halves.get(1)))
                        .as("a deleted row is no proof of a rollback")
                        .hasMessageContaining("retention");
            });
        }
    }
}
