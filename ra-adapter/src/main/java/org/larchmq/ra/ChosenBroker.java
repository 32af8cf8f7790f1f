package org.larchmq.ra;

import javax.naming.InitialContext;
import javax.naming.NamingException;
import org.larchmq.jms.LarchXAConnectionFactory;
import org.larchmq.ra.inbound.BrokerSource;

/**
 * The broker of a message-driven bean: what its own properties say, then its connection factory, then the adapter.
 *
 * @param lookup    the JNDI name of a connection factory; null for none
 * @param own       what the activation says
 * @param ofAdapter what the resource adapter says
 * @param family    of the adapter's factories
 */
record ChosenBroker(String lookup, Login own, Login ofAdapter, LarchXAConnectionFactory family)
        implements BrokerSource {
    Login login() throws NamingException {
        if (lookup == null) return own.or(ofAdapter);
        Object found = new InitialContext().lookup(lookup);
        if (found instanceof BrokerReference factory) return own.or(factory.login());
        throw new NamingException("connectionFactoryLookup=" + lookup + " leads to a "
                + (found == null ? null : found.getClass().getName())
                + " and not to a connection factory of this resource adapter");
    }

    @Override
    public LarchXAConnectionFactory factory() throws NamingException {
        return login().factory(family);
    }

    @Override
    public String toString() {
        return lookup == null ? own.or(ofAdapter).address() : "connectionFactoryLookup=" + lookup;
    }
}
