package org.larchmq.broker.find;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.larchmq.broker.session.FindQuery;
import org.larchmq.broker.session.Found;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.shard.SimulatedBroker;

/** Runs a search of a simulated broker to its end, in small pages. */
public final class Searches {
    private Searches() {}

    public static List<Found> find(SimulatedBroker broker, String key) {
        return all(key, query -> broker.administer(admin -> admin.find(query, 10)));
    }

    public static List<TraceEvent> trace(SimulatedBroker broker, String key) {
        return all(key, query -> broker.administer(admin -> admin.trace(query)));
    }

    private static <T> List<T> all(String key, Function<FindQuery, Page<T>> search) {
        List<T> all = new ArrayList<>();
        String next = "";
        do {
            Page<T> page = search.apply(new FindQuery(key, (kind, name) -> true, next, 7));
            all.addAll(page.items());
            next = page.next();
        } while (!next.isEmpty());
        return all;
    }
}
