package org.larchmq.protocol.amqp;

import java.lang.reflect.Field;
import java.util.Collection;
import java.util.List;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.engine.Link;
import org.apache.qpid.protonj2.engine.OutgoingDelivery;
import org.apache.qpid.protonj2.engine.Receiver;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.engine.impl.ProtonIncomingDelivery;
import org.apache.qpid.protonj2.engine.impl.ProtonOutgoingDelivery;
import org.apache.qpid.protonj2.engine.impl.ProtonSender;
import org.apache.qpid.protonj2.engine.impl.ProtonSession;
import org.apache.qpid.protonj2.engine.impl.ProtonSessionOutgoingWindow;
import org.apache.qpid.protonj2.engine.util.UnsettledMap;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Role;
import org.jspecify.annotations.NullMarked;

/** Avoids two leaks of unsettled deliveries in protonj2 1.5.0, which its API cannot. Check both when upgrading the library. */
@NullMarked
final class EngineWorkarounds {
    private static final Field OUTGOING_ID = field(ProtonOutgoingDelivery.class, "deliveryId");
    private static final Field INCOMING_ID = field(ProtonIncomingDelivery.class, "deliveryId");
    private static final Field SESSION_WINDOW = field(ProtonSender.class, "sessionWindow");
    private static final Field UNSETTLED_OF_LINK = field(ProtonSender.class, "unsettled");
    private static final Field UNSETTLED_OF_SESSION = field(ProtonSessionOutgoingWindow.class, "unsettled");

    private EngineWorkarounds() {}

    private static Field field(Class<?> type, String name) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw unsupported(e);
        }
    }

    private static IllegalStateException unsupported(ReflectiveOperationException e) {
        return new IllegalStateException("this version of protonj2 is not supported", e);
    }

    /** A session keeps the unsettled deliveries of a detached link. This settles them on the client's behalf; nothing is sent. */
    static void forgetDeliveries(Link<?> detached) {
        Collection<?> unsettled =
                detached instanceof Sender sender ? sender.unsettled() : ((Receiver) detached).unsettled();
        var session = (ProtonSession) detached.getSession();
        try {
            for (Object delivery : List.copyOf(unsettled)) {
                long id = (detached.isSender() ? OUTGOING_ID : INCOMING_ID).getLong(delivery) & 0xFFFF_FFFFL;
                var settled = new Disposition()
                        .setRole(detached.isSender() ? Role.RECEIVER : Role.SENDER)
                        .setFirst(id)
                        .setSettled(true);
                session.getConnection()
                        .handleDisposition(settled, null, session.getRemoteChannel(), session.getEngine());
            }
        } catch (IllegalAccessException e) {
            throw unsupported(e);
        }
    }

    /** Each write of a delivery registers it again, and settling removes it only once. So later writes get a scratch registry. */
    static void streamBytes(OutgoingDelivery delivery, ProtonBuffer bytes, boolean isLast) {
        if (delivery.getTransferCount() == 0) {
            delivery.streamBytes(bytes, isLast);
            return;
        }
        try {
            Sender link = delivery.getLink();
            Object window = SESSION_WINDOW.get(link);
            Object ofLink = UNSETTLED_OF_LINK.get(link);
            Object ofSession = UNSETTLED_OF_SESSION.get(window);
            var scratch = new UnsettledMap<OutgoingDelivery>(any -> 0);
            UNSETTLED_OF_LINK.set(link, scratch);
            UNSETTLED_OF_SESSION.set(window, scratch);
            try {
                delivery.streamBytes(bytes, isLast);
            } finally {
                UNSETTLED_OF_LINK.set(link, ofLink);
                UNSETTLED_OF_SESSION.set(window, ofSession);
            }
        } catch (IllegalAccessException e) {
            throw unsupported(e);
        }
    }
}
