package org.larchmq.server.sql;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Checks that need only the words and brackets of a query. H2 itself has no limits on nesting. */
@NullMarked
final class QueryText {
    static final int MAX_CHARS = 100_000;
    static final int MAX_DEPTH = 64;

    /** H2's planner takes time and memory exponential in this. */
    static final int MAX_SUBQUERY_DEPTH = 8;

    private static final Set<String> QUERY_STARTS = Set.of("SELECT", "WITH", "VALUES", "TABLE");
    private static final Set<String> JSON_FUNCTIONS = Set.of("JSON_VALUE", "JSON_QUERY", "JSON_EXISTS", "JSON_EXTRACT");
    private static final Set<String> DECIMAL_TYPES = Set.of("DECIMAL", "DEC", "NUMERIC");

    private QueryText() {}

    static void checkLimits(String sql) throws SQLException {
        if (sql.length() > MAX_CHARS)
            throw new SQLException("it has " + sql.length() + " characters, and the limit is " + MAX_CHARS);
        Deque<Boolean> opensQuery = new ArrayDeque<>();
        List<String> tokens = tokens(sql);
        for (int i = 0; i < tokens.size(); i++) {
            switch (tokens.get(i)) {
                case "(", "[" -> {
                    opensQuery.push(i + 1 < tokens.size() && QUERY_STARTS.contains(tokens.get(i + 1)));
                    if (opensQuery.size() > MAX_DEPTH) throw tooDeep(MAX_DEPTH + " levels of parentheses");
                    if (opensQuery.stream().filter(Boolean::booleanValue).count() > MAX_SUBQUERY_DEPTH)
                        throw tooDeep(MAX_SUBQUERY_DEPTH + " levels of subqueries");
                }
                case ")", "]" -> opensQuery.poll();
                default -> {}
            }
        }
    }

    static boolean usesJson(String sql) {
        return tokens(sql).stream().anyMatch(JSON_FUNCTIONS::contains);
    }

    /** Whether it names an exact numeric type without precision and scale. Its scale is then 0. */
    static boolean hasDecimalWithoutDigits(String sql) {
        List<String> tokens = tokens(sql);
        for (int i = 0; i < tokens.size(); i++) {
            boolean hasDigits = i + 1 < tokens.size() && tokens.get(i + 1).equals("(");
            if (DECIMAL_TYPES.contains(tokens.get(i)) && !hasDigits) return true;
        }
        return false;
    }

    static SQLException tooDeep(String limit) {
        return new SQLException("it is nested too deeply: the limit is " + limit + "; simplify it");
    }

    /** Returns the brackets, and the words in upper case, that are outside quotes and comments. */
    static List<String> tokens(String sql) {
        List<String> tokens = new ArrayList<>();
        for (int at = 0, end; at < sql.length(); at = end) {
            char first = sql.charAt(at);
            end = at + 1;
            if (first == '\'' || first == '"' || first == '`') {
                end = after(sql, String.valueOf(first), end); // a doubled quote reads as two adjacent strings
            } else if (sql.startsWith("$$", at)) {
                end = after(sql, "$$", at + 2);
            } else if (sql.startsWith("--", at) || sql.startsWith("//", at)) {
                end = after(sql, "\n", end);
            } else if (sql.startsWith("/*", at)) {
                end = afterComment(sql, at);
            } else if (Character.isJavaIdentifierStart(first)) {
                while (end < sql.length() && Character.isJavaIdentifierPart(sql.charAt(end))) end++;
                tokens.add(sql.substring(at, end).toUpperCase(Locale.ROOT));
            } else if ("()[]".indexOf(first) >= 0) {
                tokens.add(String.valueOf(first));
            }
        }
        return tokens;
    }

    /** Comments nest. */
    private static int afterComment(String sql, int from) {
        int at = from;
        int depth = 0;
        do {
            int change = sql.startsWith("/*", at) ? 1 : sql.startsWith("*/", at) ? -1 : 0;
            depth += change;
            at += change == 0 ? 1 : 2;
        } while (depth > 0 && at < sql.length());
        return at;
    }

    private static int after(String sql, String terminator, int from) {
        int at = sql.indexOf(terminator, from);
        return at < 0 ? sql.length() : at + terminator.length();
    }
}
