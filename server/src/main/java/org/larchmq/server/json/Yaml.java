package org.larchmq.server.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.larchmq.server.json.InputLimits.ExceededException;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.LoadSettingsBuilder;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Writes as YAML what {@link Json} writes as JSON, and bounds the YAML that is read. */
public final class Yaml {
    private Yaml() {}

    /**
     * Returns the settings with which to load a text, after checking it against the {@link InputLimits}. The parser that checks
     * it needs neither stack nor heap for its structure, unlike the loader.
     *
     * @throws ExceededException which never quotes the text
     * @throws YamlEngineException if it is not YAML
     */
    public static LoadSettingsBuilder checkLimits(String text) {
        LoadSettingsBuilder settings = LoadSettings.builder()
                .setCodePointLimit(InputLimits.MAX_YAML_BYTES)
                .setBufferSize(Math.min(text.length() + 2, 1 << 20)); // each refill copies the current value
        int depth = 0;
        long nodes = 0;
        for (Event event : new Parse(settings.build()).parseString(text)) {
            if (event instanceof CollectionEndEvent) depth--;
            if (event instanceof CollectionStartEvent && ++depth > InputLimits.MAX_DEPTH) {
                throw new ExceededException(
                        "line " + (event.getStartMark().map(Mark::getLine).orElse(0) + 1)
                                + " is nested too deeply: the limit is " + InputLimits.MAX_DEPTH + " levels");
            }
            if (event instanceof NodeEvent && ++nodes > InputLimits.MAX_YAML_NODES) {
                throw new ExceededException("it has more than " + InputLimits.MAX_YAML_NODES
                        + " names and values, the limit for this heap; " + InputLimits.RAISE_HEAP);
            }
        }
        return settings;
    }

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
