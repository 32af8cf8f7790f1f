package org.larchmq.server.http;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Check;
import org.larchmq.server.monitor.Node;

/** What probes are told. They need no login, so it has no details, which would name destinations. */
public record Health(Check.Status status, Map<String, Check.Status> checks) {
    static Reply live(Node node) {
        return of(!node.hasFailed());
    }

    static Reply of(boolean passes) {
        return new Health(passes ? Check.Status.OK : Check.Status.CRITICAL, Map.of()).reply();
    }

    static Reply of(List<Check> checks) {
        Map<String, Check.Status> byName = new LinkedHashMap<>();
        checks.forEach(check -> byName.put(Json.word(check.name()), check.status()));
        return new Health(Collections.max(byName.values()), byName).reply();
    }

    private Reply reply() {
        return Reply.json(status == Check.Status.CRITICAL ? 503 : 200, this);
    }
}
