package org.larchmq.server.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;

/** Writes as YAML what {@link Json} writes as JSON. */
public final class Yaml {
    private Yaml() {}

    public static String text(Object object) {
        Object tree =
                Json.readObject(Json.text(object).getBytes(UTF_8)); // shares no parts, so that there are no aliases
        return new Dump(DumpSettings.builder()
                        .setDefaultFlowStyle(FlowStyle.BLOCK)
                        .setWidth(130)
                        .build())
                .dumpToString(tree);
    }
}
