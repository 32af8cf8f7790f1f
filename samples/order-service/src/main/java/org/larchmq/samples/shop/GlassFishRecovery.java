package org.larchmq.samples.shop;

import jakarta.annotation.PostConstruct;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.TransactionManagement;
import jakarta.ejb.TransactionManagementType;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/**
 * Starts GlassFish's ORB with the application. GlassFish gives its transactions another server name once the ORB runs, and
 * after a crash recovers only those with the name that it has then.
 */
@Singleton
@Startup
@TransactionManagement(TransactionManagementType.BEAN)
public class GlassFishRecovery {
    private static final Logger LOG = Logger.getLogger(GlassFishRecovery.class.getName());

    @PostConstruct
    void startOrb() {
        try {
            InitialContext.doLookup("java:comp/ORB");
        } catch (NamingException e) {
            LOG.log(Level.FINE, "This server has no ORB, and needs none for recovery", e);
        }
    }
}
