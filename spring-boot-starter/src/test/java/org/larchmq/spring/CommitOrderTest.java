package org.larchmq.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.awaitility.Awaitility;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.jdbc.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Two transactions that change one row of PostgreSQL, interleaved so that their decisions or their sends swap. */
@Tag("integration")
@Timeout(120)
class CommitOrderTest {
    @AutoClose
    private final TestDatabase database = new TestDatabase(TestDatabase.Product.POSTGRESQL);

    private volatile Runnable beforeNextCommit = () -> {};
    private volatile Runnable afterNextCommit = () -> {};

    private final DataSource dataSource = new DelegatingDataSource(database.pool) {
        @Override
        public Connection getConnection() throws SQLException {
            var proxy = new ProxyFactory(Connection.class, (MethodInterceptor) call -> {
                if (!call.getMethod().getName().equals("commit")) return call.proceed();
                Runnable before = beforeNextCommit;
                Runnable after = afterNextCommit;
                beforeNextCommit = afterNextCommit = () -> {};
                before.run();
                call.proceed();
                after.run();
                return null;
            });
            proxy.setTarget(super.getConnection());
            return (Connection) proxy.getProxy();
        }
    };

    @Entity(name = "OrderRow")
    @Table(name = "orders")
    static class OrderRow {
        @Id
        int id;

        String status;
    }

    private record Shop(ApplicationContext context, Consumer<String> update) {
        void change(String status, Runnable afterTheSend) {
            new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                    .executeWithoutResult(transaction -> {
                        context.getBean(LarchTemplate.class).sendOrdered("events", status, "1");
                        afterTheSend.run();
                        update.accept(status);
                    });
        }

        void changeOnAnotherThread(String status) {
            CompletableFuture.runAsync(() -> change(status, () -> {})).join();
        }

        List<String> events() throws Exception {
            Queues queues = Queues.of(context);
            return List.of(
                    queues.take("events").getBody(String.class),
                    queues.take("events").getBody(String.class));
        }
    }

    private ApplicationContextRunner application(boolean usesJpa) {
        database.jdbc.execute(
                "CREATE TABLE orders (id INT PRIMARY KEY, status TEXT); INSERT INTO orders VALUES (1, 'new')");
        Class<?> manager =
                usesJpa ? HibernateJpaAutoConfiguration.class : DataSourceTransactionManagerAutoConfiguration.class;
        return Applications.runner()
                .withConfiguration(AutoConfigurations.of(manager))
                .withBean(PersistenceManagedTypes.class, () -> PersistenceManagedTypes.of(OrderRow.class.getName()))
                .withBean(DataSource.class, () -> dataSource);
    }

    private Shop shop(ApplicationContext context, boolean usesJpa) {
        if (!usesJpa)
            return new Shop(
                    context, status -> new JdbcTemplate(dataSource).update("UPDATE orders SET status = ?", status));
        EntityManager entities =
                SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
        return new Shop(context, status -> entities.find(OrderRow.class, 1).status = status);
    }

    private void assertCommitOrder(Shop shop) throws Exception {
        assertThat(database.jdbc.queryForObject("SELECT status FROM orders", String.class))
                .isEqualTo("second");
        assertThat(shop.events()).containsExactly("first", "second");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void lostDatabaseConnectionIsNotReportedAsASilentRollback(CapturedOutput output) {
        application(false).run(context -> {
            Shop shop = shop(context, false);
            var jdbc = new JdbcTemplate(dataSource);
            Runnable disconnect = () -> jdbc.execute("SELECT pg_terminate_backend(pg_backend_pid())");
            assertThatRuntimeException().isThrownBy(() -> shop.change("lost", disconnect));
            shop.change("first", () -> {});
            shop.change("second", () -> {});

            assertCommitOrder(shop);
        });
        assertThat(output.getAll()).doesNotContain("LMQ640");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void onlyASavepointBeforeTheSendExplainsItsMissingRow(CapturedOutput output) {
        application(false).run(context -> {
            var transaction = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            LarchTemplate template = context.getBean(LarchTemplate.class);
            transaction.executeWithoutResult(status -> {
                Object savepoint = status.createSavepoint();
                template.send("events", "undone");
                status.rollbackToSavepoint(savepoint);
            });
            assertThat(output.getAll()).doesNotContain("LMQ640");

            transaction.executeWithoutResult(status -> {
                template.send("events", "discarded");
                status.rollbackToSavepoint(status.createSavepoint());
                assertThatRuntimeException().isThrownBy(() -> new JdbcTemplate(dataSource).execute("SELECT 1 / 0"));
            });
            Awaitility.await().until(() -> output.getAll().contains("LMQ640"));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void laterCommitCannotOvertakeTheDecisionOfAnEarlierOne(boolean usesJpa) {
        application(usesJpa).run(context -> {
            Shop shop = shop(context, usesJpa);
            afterNextCommit = () -> shop.changeOnAnotherThread("second");
            shop.change("first", () -> {});

            assertCommitOrder(shop);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transactionThatSendsFirstAndLocksLastComesLast(boolean usesJpa) {
        application(usesJpa).run(context -> {
            Shop shop = shop(context, usesJpa);
            shop.change("second", () -> shop.changeOnAnotherThread("first"));

            assertCommitOrder(shop);
        });
    }

    /** The first transaction holds the row until the second one waits for it, which without a flush is after its prepare. */
    @Test
    void jpaFlushesBeforeThePrepare() {
        application(true).run(context -> {
            Shop shop = shop(context, true);
            var second = new CompletableFuture<CompletableFuture<Void>>();
            new TransactionTemplate(context.getBean(PlatformTransactionManager.class)).executeWithoutResult(first -> {
                shop.update().accept("first");
                first.flush();
                second.complete(CompletableFuture.runAsync(() -> shop.change("second", () -> {})));
                Awaitility.await()
                        .atMost(Applications.WAIT)
                        .until(() -> database.count(
                                        "pg_stat_activity WHERE wait_event_type = 'Lock' AND query ILIKE 'update orders%'")
                                > 0);
                context.getBean(LarchTemplate.class).sendOrdered("events", "first", "1");
            });
            second.join().join();

            assertCommitOrder(shop);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sendWritesNothingThatTheCommitWouldNotFlush(boolean isReadOnly) {
        application(true).run(context -> {
            var transaction = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            transaction.setReadOnly(isReadOnly);
            EntityManager entities =
                    SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
            transaction.executeWithoutResult(status -> {
                if (!isReadOnly) entities.unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL);
                entities.find(OrderRow.class, 1).status = "draft";
                context.getBean(LarchTemplate.class).sendOrdered("events", "viewed", "1");
            });

            assertThat(database.jdbc.queryForObject("SELECT status FROM orders", String.class))
                    .isEqualTo("new");
            assertThat(Queues.of(context).take("events").getBody(String.class)).isEqualTo("viewed");
        });
    }

    /** A driver that reconnects would show no row while the commit is still under way, so only the rollback marker is a proof. */
    @Test
    void failedCommitIsDecidedByTheCheckAndFreesItsGroup() {
        application(false).run(context -> {
            Shop shop = shop(context, false);
            beforeNextCommit = () -> {
                throw new IllegalStateException("thrown by the test");
            };
            assertThatIllegalStateException().isThrownBy(() -> shop.change("failed", () -> {}));
            shop.change("first", () -> {});
            shop.change("second", () -> {});

            assertCommitOrder(shop);
            assertThat(database.count("LARCH_OUTBOX WHERE OUTCOME = 'R'")).isOne();
        });
    }

    @Test
    void settingRestoresTheOrderOfDecisions() {
        application(false)
                .withPropertyValues("larchmq.outbox.commit-order=false")
                .run(context -> {
                    Shop shop = shop(context, false);
                    beforeNextCommit = () -> CompletableFuture.runAsync(
                                    () -> new Shop(context, status -> {}).change("first", () -> {}))
                            .join();
                    shop.change("second", () -> {});

                    assertCommitOrder(shop);
                });
    }
}
