package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.NamePattern;
import org.larchmq.broker.access.Permission;

/** The columns of the permission matrices, and their cells. */
final class Matrix {
    static final List<Column> COLUMNS = columns();

    private final Map<String, StringBuilder> rows = new LinkedHashMap<>();
    private final List<String> wrong = new ArrayList<>();
    private int cells;

    /** A user, who has permissions on a pattern and a console role. */
    record Column(String user, Set<Permission> permissions, String pattern, ConsoleRole role) {
        boolean has(String needed) {
            return needed.isEmpty() || pattern.equals("#") && permissions.containsAll(Permission.parseList(needed));
        }

        AccessRules addTo(AccessRules rules) {
            AccessRules withRole = rules.withRole(user);
            if (!permissions.isEmpty())
                withRole = withRole.grant(user, new Grant(NamePattern.parse(pattern), permissions));
            return withRole.withUser(
                    user, made -> made.withVerifier(SecuredBroker.VERIFIER).withRoles(List.of(user)));
        }
    }

    private static List<Column> columns() {
        List<Column> columns = new ArrayList<>();
        for (Permission one : Permission.values())
            columns.add(new Column(one.toString(), Set.of(one), "#", ConsoleRole.NONE));
        for (Permission one : Permission.values()) {
            columns.add(new Column("no-" + one, EnumSet.complementOf(EnumSet.of(one)), "#", ConsoleRole.NONE));
        }
        columns.add(new Column("all", Permission.parseList("all"), "#", ConsoleRole.NONE));
        columns.add(new Column("elsewhere", Permission.parseList("all"), "other.#", ConsoleRole.NONE));
        for (ConsoleRole role : ConsoleRole.values()) columns.add(new Column(role.toString(), Set.of(), "#", role));
        return List.copyOf(columns);
    }

    void add(String row, Column column, boolean expected, boolean found) {
        cells++;
        rows.computeIfAbsent(row, absent -> new StringBuilder())
                .append(found ? "+" : ".")
                .append(" ".repeat(column.user.length()));
        if (expected != found) wrong.add(row + " is " + (found ? "allowed" : "refused") + " for " + column.user);
    }

    void printAndCheck(String title) {
        System.out.printf(
                "%-44s %s%n",
                title + ": " + cells + " cells",
                COLUMNS.stream().map(Column::user).collect(Collectors.joining(" ")));
        rows.forEach((name, marks) -> System.out.printf("%-44s %s%n", name, marks));
        check();
    }

    void check() {
        assertThat(wrong).isEmpty();
    }
}
