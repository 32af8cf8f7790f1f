package org.larchmq.server.cli;

import java.io.PrintWriter;
import java.util.Map;
import org.larchmq.server.json.Json;
import org.larchmq.server.json.Yaml;
import picocli.CommandLine.Option;

/** The option -o, and the printing that it chooses. */
final class Output {
    enum Format {
        table,
        json,
        yaml
    }

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Output format: ${COMPLETION-CANDIDATES}. Default: table.")
    private Format format = Format.table;

    boolean isForPeople() {
        return format == Format.table;
    }

    void print(PrintWriter out, Map<String, Object> answer) {
        out.print(
                switch (format) {
                    case table -> Tables.of(answer);
                    case json -> Json.indented(answer) + "\n";
                    case yaml -> Yaml.text(answer);
                });
        out.flush();
    }

    /** Prints what a command has done: its summary for people, and with the other fields for programs. */
    void printDone(PrintWriter out, Map<String, Object> done) {
        if (isForPeople()) out.println(done.get("summary"));
        else print(out, done);
    }

    /** Prints an answer that has a layout of its own. JSON is valid YAML. */
    void print(PrintWriter out, String forPeople, String json) {
        out.print(isForPeople() ? forPeople : json);
        out.flush();
    }
}
