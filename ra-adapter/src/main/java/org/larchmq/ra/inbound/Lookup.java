package org.larchmq.ra.inbound;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.stream.Stream;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/**
 * A JNDI name in an activation property. A server shows the names of an application to the thread that activates its bean, but
 * need not show them to the threads that connect later. So such a name is looked up at once and kept. Safe from any thread.
 */
public final class Lookup {
    private static final Logger LOG = System.getLogger(Lookup.class.getName());

    private final String name;
    private final boolean isOfApplication;
    private volatile Object kept; // null: looked up at the next use

    /** Looks the name up in the calling thread, if it belongs to an application. */
    public Lookup(String name) {
        this.name = name;
        isOfApplication = Stream.of("java:app/", "java:module/", "java:comp/").anyMatch(name::startsWith);
        try {
            if (isOfApplication) find();
        } catch (NamingException e) {
            LOG.log(Level.DEBUG, name + " is not bound yet, and is looked up again when it is needed", e);
        }
    }

    /** Returns the object of this name. @throws NamingException when there is none now */
    public Object find() throws NamingException {
        Object found = kept != null ? kept : InitialContext.doLookup(name);
        if (isOfApplication) kept = found;
        return found;
    }

    /** Returns the name. */
    @Override
    public String toString() {
        return name;
    }
}
