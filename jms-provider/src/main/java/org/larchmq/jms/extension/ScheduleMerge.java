package org.larchmq.jms.extension;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.error.Unchecked;
import org.larchmq.routing.Routes;

/**
 * Merges the shards' pages of scheduled messages in order of delivery. A merged page ends where the first shard's page ends.
 * Its continuation is {@code ;SHARD,MILLIS,TOKEN} per unfinished shard: the page to fetch, and the time up to which its messages
 * were already returned.
 */
@NullMarked
final class ScheduleMerge {
    private static final Pattern CURSOR = Pattern.compile("([\\w-]+),(\\d{1,19}),(.*)");

    private ScheduleMerge() {}

    private record Cursor(String shard, long returnedMillis, String token) {
        String text() {
            return ";" + shard + "," + returnedMillis + "," + token;
        }
    }

    private record Fetched(Cursor from, List<Schedule.Waiting> messages, String next) {
        long lastMillis() {
            return messages.get(messages.size() - 1).due().toEpochMilli();
        }
    }

    /** @param fetch gets a page, given a shard and its own continuation */
    static Schedule.Page page(List<String> shards, String after, BiFunction<String, String, Schedule.Page> fetch) {
        boolean isPlain = after.isEmpty() ? shards.equals(List.of(Routes.MAIN)) : !after.startsWith(";");
        if (isPlain) return fetch.apply(Routes.MAIN, after);
        List<Fetched> pages = cursors(shards, after)
                .map(cursor -> fetchNonEmpty(cursor, fetch))
                .filter(page -> !page.messages.isEmpty())
                .toList();
        long endMillis = pages.stream()
                .filter(page -> !page.next.isEmpty())
                .mapToLong(Fetched::lastMillis)
                .min()
                .orElse(Long.MAX_VALUE);
        List<Schedule.Waiting> merged = new ArrayList<>();
        StringBuilder next = new StringBuilder();
        for (Fetched page : pages) {
            page.messages.stream()
                    .filter(message -> message.due().toEpochMilli() <= endMillis)
                    .forEach(merged::add);
            Cursor from = page.from;
            if (page.lastMillis() > endMillis) next.append(new Cursor(from.shard, endMillis, from.token).text());
            else if (!page.next.isEmpty()) next.append(new Cursor(from.shard, from.returnedMillis, page.next).text());
        }
        merged.sort(Comparator.comparing(Schedule.Waiting::due));
        return new Schedule.Page(merged, next.toString());
    }

    private static Stream<Cursor> cursors(List<String> shards, String after) {
        if (after.isEmpty()) return shards.stream().map(shard -> new Cursor(shard, 0, ""));
        return Arrays.stream(after.substring(1).split(";", -1))
                .map(ScheduleMerge::parse)
                .filter(cursor -> shards.contains(cursor.shard));
    }

    private static Cursor parse(String text) {
        Matcher fields = CURSOR.matcher(text);
        if (fields.matches())
            return new Cursor(fields.group(1), Long.parseUnsignedLong(fields.group(2)), fields.group(3));
        throw Unchecked.of(
                JmsErrors.illegalArgument("the continuation is invalid; pass \"\" or next() of the previous page"));
    }

    private static Fetched fetchNonEmpty(Cursor start, BiFunction<String, String, Schedule.Page> fetch) {
        Cursor cursor = start;
        while (true) {
            Schedule.Page page = fetch.apply(cursor.shard, cursor.token);
            List<Schedule.Waiting> fresh = page.messages().stream()
                    .filter(message -> message.due().toEpochMilli() > start.returnedMillis)
                    .toList();
            if (!fresh.isEmpty() || page.next().isEmpty()) return new Fetched(cursor, fresh, page.next());
            cursor = new Cursor(cursor.shard, cursor.returnedMillis, page.next());
        }
    }
}
