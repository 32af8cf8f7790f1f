package org.larchmq.server.sql;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.process.AdminClient;
import org.larchmq.server.transfer.MessageCursor;
import org.larchmq.server.transfer.MessageCursor.Item;
import org.larchmq.server.transfer.MoveGuard;
import org.larchmq.server.transfer.PageCursor;

/** One pass over the retained and pending messages of some destinations. */
@NullMarked
final class MessageScan {
    private final AdminClient client;
    private final Bounds bounds;
    private final MoveGuard moves;
    private final Consumer<String> warnings;
    private final Deque<Address> destinations = new ArrayDeque<>();
    private final Deque<Map<String, Object>> sources = new ArrayDeque<>();
    private Map<String, Object> source = Map.of();
    private @Nullable MessageCursor cursor;

    /**
     * What is pushed down to the broker. H2 checks the whole condition again.
     *
     * @param lowest  the lowest destination, inclusive
     * @param highest the highest destination, inclusive
     * @param time    the browse arguments that limit the time
     */
    record Bounds(@Nullable String lowest, @Nullable String highest, Map<String, Object> time) {
        boolean isOneDestination() {
            return lowest != null && lowest.equals(highest);
        }

        boolean contains(Address address) {
            return (lowest == null || lowest.compareTo(address.toString()) <= 0)
                    && (highest == null || highest.compareTo(address.toString()) >= 0);
        }
    }

    MessageScan(AdminClient client, Bounds bounds, Consumer<String> warnings) throws IOException {
        this.client = client;
        this.bounds = bounds;
        this.warnings = warnings;
        if (!bounds.isOneDestination()) {
            PageCursor.destinations(client).stream().filter(bounds::contains).forEach(destinations::add);
        } else if (String.valueOf(bounds.lowest()).matches("(queue|topic)://.+")) {
            destinations.add(Address.parse(bounds.lowest()));
        } else {
            warnings.accept("'" + bounds.lowest() + "' matches no destination; write queue://NAME or topic://NAME");
        }
        moves = MoveGuard.start(client, bounds.isOneDestination() ? List.copyOf(destinations) : List.of());
    }

    /** The browse arguments of the message that {@link #next} has returned. */
    Map<String, Object> source() {
        return source;
    }

    /** Returns null at the end. */
    @Nullable
    Item next() throws IOException {
        while (true) {
            Item message = read();
            if (message == null && !openNextSource()) {
                moves.verify();
                return null;
            }
            if (message != null && !wasReadAsRetained(message)) return message;
        }
    }

    /** A queue's message is one row, even if it is consumed during the scan. */
    private boolean wasReadAsRetained(Item message) {
        return !source.containsKey("retained")
                && !source.containsKey("subscription")
                && Boolean.TRUE.equals(message.state().get("retained"));
    }

    private boolean openNextSource() throws IOException {
        if (sources.isEmpty()) {
            Address address = destinations.poll();
            if (address == null) return false;
            sources.add(Map.of("queue", address, "retained", true));
            try {
                sources.addAll(PageCursor.backlogs(client, address));
            } catch (AdminException e) {
                if (e.error() != AdminError.FORBIDDEN) throw e;
                warnings.accept("Skipped the subscriptions of " + address + ": listing them needs the role viewer");
            }
        }
        source = sources.remove();
        cursor = new MessageCursor(client, source, bounds.time(), false, warnings);
        return true;
    }

    private @Nullable Item read() throws IOException {
        try {
            return cursor == null ? null : cursor.next();
        } catch (AdminException e) {
            cursor = null;
            boolean hasNoRetention = e.error() == AdminError.CONFLICT && source.containsKey("retained");
            if (hasNoRetention) return null;
            if (e.error() == AdminError.FORBIDDEN && !bounds.isOneDestination()) {
                sources.clear();
                warnings.accept("Skipped " + source.get("queue") + ": you may not browse it");
            } else if (e.error() == AdminError.NOT_FOUND) {
                warnings.accept(e.problem().message());
            } else {
                throw e;
            }
            return null;
        }
    }
}
