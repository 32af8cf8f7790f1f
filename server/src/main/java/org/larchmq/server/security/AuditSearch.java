package org.larchmq.server.security;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.larchmq.broker.access.Audit;

/**
 * Reads one page of the audit files, from the newest line back. A page ends at a place that neither new lines nor a rotation
 * change: a hash of the first line of a file, and the number of a line in that file.
 */
final class AuditSearch {
    private static final Pattern PLACE = Pattern.compile("([0-9a-f]{1,8})-(\\d{1,18})");

    private final String containing;
    private final int wanted;
    private final List<Match> found = new ArrayList<>();
    private final Set<String> filesSeen = new HashSet<>();
    /** Where the page before has ended; null on the first page, and once that file is found. */
    private Place sought;

    private record Place(String file, long line) {
        static Place parse(String text) {
            Matcher place = PLACE.matcher(text);
            if (place.matches()) return new Place(place.group(1), Long.parseLong(place.group(2)));
            throw new IllegalArgumentException(
                    "'" + text + "' is not a valid page cursor; pass 'next' of the previous page");
        }

        @Override
        public String toString() {
            return file + "-" + line;
        }
    }

    private record Match(Place place, String line) {}

    private AuditSearch(String containing, String after, int wanted) {
        this.containing = containing;
        this.sought = after.isEmpty() ? null : Place.parse(after);
        this.wanted = wanted;
    }

    /** See {@link Audit#newest}. @param files the newest first; some may be missing */
    static Audit.Lines page(List<Path> files, String containing, String after, int limit) {
        AuditSearch search = new AuditSearch(containing, after, limit + 1); // one more tells whether a page follows
        for (Path file : files) if (search.found.size() <= limit) search.read(file);
        if (search.sought != null) {
            throw new IllegalArgumentException(
                    "this broker does not have the audit file in which the previous page ended; begin with the"
                            + " first page again");
        }
        return new Audit.Lines(
                search.found.stream().limit(limit).map(Match::line).toList(),
                search.found.size() > limit
                        ? search.found.get(limit - 1).place().toString()
                        : "");
    }

    private void read(Path file) {
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
            String first = in.readLine();
            if (first == null) return;
            String id = Integer.toHexString(first.hashCode());
            if (!filesSeen.add(id)) return; // a rotation during the search shows a file again under its next name
            if (sought != null && !sought.file().equals(id)) return;
            found.addAll(lastMatches(first, in, new Place(id, sought == null ? Long.MAX_VALUE : sought.line())));
            sought = null;
        } catch (NoSuchFileException e) {
            // not written yet, or moved away by another program
        } catch (IOException e) {
            throw new UncheckedIOException("the audit file " + file + " cannot be read; check its permissions", e);
        }
    }

    private Deque<Match> lastMatches(String first, BufferedReader rest, Place before) throws IOException {
        Deque<Match> last = new ArrayDeque<>();
        long number = 0;
        for (String line = first; line != null && number < before.line(); line = rest.readLine(), number++) {
            int start = line.lastIndexOf("{\"time\":"); // a loss of power may have left part of a line before it
            if (start >= 0 && line.endsWith("\"}") && line.contains(containing))
                last.addFirst(new Match(new Place(before.file(), number), line.substring(start)));
            if (found.size() + last.size() > wanted) last.removeLast();
        }
        return last;
    }
}
