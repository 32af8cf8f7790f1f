package org.larchmq.server.migrate;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** One destination pattern of an entry in a policy, redelivery or authorization map of Classic. */
@NullMarked
record ClassicEntry(Kind kind, NameSet names, String text, Item element) {
    /** Reads the patterns of an entry. Classic's {@code a.>} also matches {@code a}, like LarchMQ's {@code a.#}. */
    static List<ClassicEntry> of(Item element) {
        if (element.has("@queue") == element.has("@topic") || element.has("@tempQueue") || element.has("@tempTopic")) {
            element.unsupported("Only an entry with exactly one of the attributes queue and topic is translated.");
            return List.of();
        }
        Kind kind = element.has("@queue") ? Kind.QUEUE : Kind.TOPIC;
        Item attribute = element.require("@" + kind.word()).translated();
        List<ClassicEntry> entries = new ArrayList<>();
        for (String text : attribute.list()) {
            NameSet.parse(text, "*", ">")
                    .ifPresentOrElse(
                            names -> entries.add(new ClassicEntry(kind, names, text, element)),
                            () -> attribute.unsupported(
                                    "'" + text + "' has no equivalent LarchMQ pattern, and is left out."));
        }
        return entries;
    }

    /** Returns the entry that Classic applies: the narrowest, and of overlapping ones the first in alphabetical order. */
    static Optional<Item> best(List<ClassicEntry> entries, Kind kind, NameSet names) {
        List<ClassicEntry> matching = entries.stream()
                .filter(each -> each.kind == kind && each.names.covers(names))
                .toList();
        return matching.stream()
                .filter(each -> matching.stream()
                        .noneMatch(other -> each.names.covers(other.names) && !other.names.equals(each.names)))
                .reduce((first, second) -> {
                    if (first.text.equals(second.text) && !first.element.equals(second.element))
                        second.element.unsupported("Classic does not define whether this or " + first.element.place()
                                + " applies. The latter is used.");
                    return first.text.compareTo(second.text) <= 0 ? first : second;
                })
                .map(ClassicEntry::element);
    }
}
