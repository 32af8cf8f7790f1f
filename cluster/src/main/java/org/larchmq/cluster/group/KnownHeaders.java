package org.larchmq.cluster.group;

import java.lang.reflect.Field;
import java.util.Set;
import java.util.function.Supplier;
import org.jgroups.Header;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.FailureDetection;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.NakAckHeader;
import org.jgroups.protocols.PingHeader;
import org.jgroups.protocols.TpHeader;
import org.jgroups.protocols.UnicastHeader;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;

/**
 * Makes JGroups forget the headers that {@link Protocols} has no use for. It would read those of every protocol that it has, and
 * that of AUTH creates any class that a peer names.
 */
final class KnownHeaders {
    /** The headers of the stack, or the classes that they are nested in. */
    private static final Set<Class<?>> USED = Set.of(
            TpHeader.class,
            PingHeader.class,
            MERGE3.class,
            FailureDetection.class,
            VERIFY_SUSPECT2.class,
            NakAckHeader.class,
            UnicastHeader.class,
            GMS.class);

    private KnownHeaders() {}

    static void restrict() {
        Object[] creators = creators();
        for (int magic = 0; magic < creators.length; magic++) {
            Object made = creators[magic] instanceof Supplier<?> creator ? creator.get() : null;
            if (made instanceof Header && !USED.contains(made.getClass().getNestHost())) creators[magic] = null;
        }
    }

    /** Returns JGroups' table, of which a process has only one. No method removes anything from it. */
    private static Object[] creators() {
        try {
            Field table = ClassConfigurator.class.getDeclaredField("magicMap");
            table.setAccessible(true);
            return (Object[]) table.get(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the headers of this version of JGroups cannot be restricted", e);
        }
    }
}
