package org.larchmq.server.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.server.json.Json;

/** Streams the result of a query. Its text comes from senders, and must not act in a terminal or a spreadsheet. */
@NullMarked
final class ResultPrinter {
    /** Rows that determine the widths of a table. */
    private static final int SAMPLE_ROWS = 1000;

    private static final int MAX_PADDING = 70;
    private static final int MAX_PLAIN_SCALE = 1000;
    private static final Pattern FORMULA = Pattern.compile("[\\t\\r\\n]|[\\s\\p{Z}]*+[=+\\-@＝＋－＠]");

    private final ResultSet rows;
    private final PrintWriter out;
    private final List<String> labels = new ArrayList<>();

    enum Format {
        table,
        json,
        csv
    }

    ResultPrinter(ResultSet rows, PrintWriter out) throws SQLException {
        this.rows = rows;
        this.out = out;
        for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
            String label = rows.getMetaData().getColumnLabel(column);
            labels.add(labels.contains(label) ? label + "_" + column : label);
        }
    }

    void print(Format format) throws SQLException, IOException {
        switch (format) {
            case table -> printTable();
            case json -> printJson();
            case csv -> {
                printCsv(labels);
                while (rows.next()) printCsv(values());
            }
        }
    }

    private void printTable() throws SQLException, IOException {
        List<List<?>> sample = new ArrayList<>(List.of(labels));
        while (sample.size() < SAMPLE_ROWS && rows.next()) sample.add(values());
        int[] widths = new int[labels.size()];
        for (List<?> row : sample) {
            for (int i = 0; i < widths.length; i++)
                widths[i] = Math.min(
                        MAX_PADDING, Math.max(widths[i], text(row.get(i)).length()));
        }
        for (List<?> row : sample) printPadded(row, widths);
        while (rows.next()) printPadded(values(), widths);
    }

    private void printPadded(List<?> row, int[] widths) throws IOException {
        StringJoiner line = new StringJoiner("  ");
        for (int i = 0; i < widths.length; i++) {
            String cell = Tables.printable(text(row.get(i)));
            String padding = " ".repeat(Math.max(0, widths[i] - cell.length()));
            line.add(row.get(i) instanceof Number ? padding + cell : cell + padding);
        }
        write(line.toString().stripTrailing() + "\n");
    }

    private void printJson() throws SQLException, IOException {
        write("[");
        for (String separator = "\n  "; rows.next(); separator = ",\n  ") {
            Map<String, @Nullable Object> object = new LinkedHashMap<>();
            List<@Nullable Object> values = values();
            for (int i = 0; i < values.size(); i++) object.put(labels.get(i), values.get(i));
            write(separator + Json.text(object));
        }
        write("\n]\n");
    }

    private void printCsv(List<?> row) throws IOException {
        StringJoiner line = new StringJoiner(",", "", "\r\n");
        for (Object value : row) {
            if (value instanceof String text) {
                String cell = System.console() == null ? text : Tables.printable(text);
                line.add((FORMULA.matcher(cell).lookingAt() ? "\"'" : "\"") + cell.replace("\"", "\"\"") + "\"");
            } else {
                line.add(value == null ? "" : text(value));
            }
        }
        write(line.toString());
    }

    private List<@Nullable Object> values() throws SQLException {
        List<@Nullable Object> values = new ArrayList<>();
        for (int column = 1; column <= labels.size(); column++) {
            Object value = rows.getObject(column);
            if (value instanceof OffsetDateTime time) values.add(time.toInstant());
            else values.add(value instanceof Number || value instanceof Boolean ? value : rows.getString(column));
        }
        return values;
    }

    private static String text(@Nullable Object value) {
        // a sender's 1e999999999 would take a gigabyte
        if (value instanceof BigDecimal number && Math.abs((long) number.scale()) <= MAX_PLAIN_SCALE)
            return number.toPlainString();
        return value == null ? "NULL" : value.toString();
    }

    private void write(String text) throws IOException {
        out.print(text);
        if (out.checkError() || System.out.checkError()) throw new IOException("cannot write to standard output");
    }
}
