package org.larchmq.ra;

import java.util.Hashtable;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.naming.Context;
import javax.naming.InitialContext;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.spi.InitialContextFactory;

/** A server's JNDI. Names in {@code java:app} are visible only to the thread that has bound them. */
public final class TestNames implements InitialContextFactory {
    /** Static, because JNDI makes the instances. */
    private static final Map<String, Bound> NAMES = new ConcurrentHashMap<>();

    private record Bound(Object value, Thread by) {}

    static void install() {
        System.setProperty(Context.INITIAL_CONTEXT_FACTORY, TestNames.class.getName());
    }

    static void uninstall() {
        System.clearProperty(Context.INITIAL_CONTEXT_FACTORY);
        NAMES.clear();
    }

    static void bind(String name, Object value) {
        NAMES.put(name, new Bound(value, Thread.currentThread()));
    }

    @Override
    public Context getInitialContext(Hashtable<?, ?> environment) throws NamingException {
        return new InitialContext(true) {
            @Override
            public Object lookup(String name) throws NamingException {
                Bound bound = NAMES.get(name);
                if (bound == null || name.startsWith("java:app/") && bound.by != Thread.currentThread()) {
                    throw new NameNotFoundException(name);
                }
                return bound.value;
            }
        };
    }
}
