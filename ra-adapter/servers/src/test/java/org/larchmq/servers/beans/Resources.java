package org.larchmq.servers.beans;

import jakarta.annotation.Resource;
import jakarta.ejb.Singleton;
import jakarta.ejb.TransactionManagement;
import jakarta.ejb.TransactionManagementType;
import jakarta.jms.ConnectionFactory;
import javax.sql.DataSource;

/** What the server gives the application. */
@Singleton
@TransactionManagement(TransactionManagementType.BEAN)
public class Resources {
    @Resource(name = "jms/broker")
    private ConnectionFactory broker;

    @Resource(name = "jdbc/orders")
    private DataSource database;

    public ConnectionFactory broker() {
        return broker;
    }

    public DataSource database() {
        return database;
    }
}
