package org.larchmq.ra;

import java.util.Objects;
import javax.naming.NamingException;
import org.larchmq.jms.LarchXAConnectionFactory;
import org.larchmq.ra.inbound.BrokerSource;
import org.larchmq.ra.inbound.Lookup;

/**
 * The broker of a message-driven bean: what its own properties say, then its connection factory, then the adapter.
 *
 * @param lookup    the JNDI name of a connection factory; null for none
 * @param own       what the activation says
 * @param ofAdapter what the resource adapter says
 * @param family    of the adapter's factories
 */
record ChosenBroker(Lookup lookup, Login own, Login ofAdapter, LarchXAConnectionFactory family)
        implements BrokerSource {
    Login login() throws NamingException {
        if (lookup == null) return own.or(ofAdapter);
        Object found = lookup.find();
        if (found instanceof BrokerReference factory) return own.or(factory.login());
        throw new NamingException("connectionFactoryLookup=" + lookup + " resolves to a "
                + (found == null ? null : found.getClass().getName())
                + " and not to a connection factory of this resource adapter");
    }

    @Override
    public LarchXAConnectionFactory factory() throws NamingException {
        LarchXAConnectionFactory factory = login().factory(family);
        if (own.url() == null) factory.setClientId(""); // only one connection can have the id of a shared URL
        return factory;
    }

    /** Whether both come from the same activation properties. */
    boolean isChosenLike(ChosenBroker other) {
        return own.equals(other.own) && Objects.toString(lookup).equals(Objects.toString(other.lookup));
    }

    @Override
    public String toString() {
        return lookup == null ? own.or(ofAdapter).address() : "connectionFactoryLookup=" + lookup;
    }
}
