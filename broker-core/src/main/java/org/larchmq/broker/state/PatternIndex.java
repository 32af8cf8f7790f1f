package org.larchmq.broker.state;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.journal.FanOut;
import org.larchmq.broker.journal.FirstOffset;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.Wildcards;

/**
 * Finds the patterns that match a topic. Patterns with their wildcards in the same positions have the same shape, and a
 * topic matches at most one pattern per shape. So matching takes one lookup per shape, and limiting the shapes bounds the
 * fan-out of every topic, including future ones. Confined to the shard's event loop.
 */
@NullMarked
public final class PatternIndex {
    private final Map<String, Destination> byName = new LinkedHashMap<>();
    private final Map<Shape, Integer> patternsByShape = new LinkedHashMap<>();
    private Map<Destination, List<Destination>> matchesByTopic = new HashMap<>();
    private long version;

    /** The number of words before the tail, the positions of {@code *} among them, and the tail. */
    public record Shape(int length, BitSet stars, String tail) {
        public static Shape of(String pattern) {
            List<String> words = Wildcards.words(pattern);
            String tail = Wildcards.tail(words);
            BitSet stars = new BitSet();
            for (int i = 0; i < words.size(); i++) stars.set(i, words.get(i).equals(Wildcards.ONE_WORD));
            return new Shape(tail.isEmpty() ? words.size() : words.size() - 1, stars, tail);
        }

        boolean fits(int words) {
            return words == length ? !tail.equals(Wildcards.ONE_OR_MORE) : words > length && !tail.isEmpty();
        }

        /** Returns the only pattern of this shape that matches a topic. */
        String patternFor(List<String> topic) {
            List<String> words = new ArrayList<>(topic.subList(0, length));
            stars.stream().forEach(i -> words.set(i, Wildcards.ONE_WORD));
            if (!tail.isEmpty()) words.add(tail);
            return String.join(".", words);
        }
    }

    PatternIndex() {}

    public @Nullable Destination find(String pattern) {
        return byName.get(pattern);
    }

    boolean isEmpty() {
        return byName.isEmpty();
    }

    public Collection<Destination> all() {
        return Collections.unmodifiableCollection(byName.values());
    }

    /** Changes whenever a pattern is added or removed. */
    public long version() {
        return version;
    }

    public int shapeCount() {
        return patternsByShape.size();
    }

    public Set<Shape> shapes() {
        return Collections.unmodifiableSet(patternsByShape.keySet());
    }

    /** Returns the patterns that get a destination's messages; none unless it is a permanent topic. */
    public List<Destination> matching(@Nullable Destination topic) {
        if (byName.isEmpty()
                || topic == null
                || topic.kind() != DestinationKind.TOPIC
                || topic.isPattern()
                || topic.isGroupTopic()
                || topic.isTraceTopic()) return List.of();
        return matchesByTopic.computeIfAbsent(topic, absent -> match(absent.name()));
    }

    /** Whether a condition holds for any pattern that gets a destination's messages. */
    public boolean anyMatching(Destination topic, Predicate<Destination> condition) {
        List<Destination> patterns = matching(topic);
        for (int i = 0; i < patterns.size(); i++) if (condition.test(patterns.get(i))) return true;
        return false;
    }

    /** Like {@link #matching}, for a topic that need not exist. The result is not cached. */
    public List<Destination> match(String topic) {
        List<String> words = Wildcards.words(topic);
        Set<Destination> matches = new LinkedHashSet<>();
        for (Shape shape : patternsByShape.keySet()) {
            Destination pattern = shape.fits(words.size()) ? byName.get(shape.patternFor(words)) : null;
            // wildcard characters in the topic's own name can lead several shapes to one pattern
            if (pattern != null) matches.add(pattern);
        }
        return List.copyOf(matches);
    }

    /** Returns the fan-out of a message that its own entry makes visible; null if no pattern matches. */
    public @Nullable FanOut fanOut(Destination topic, int priority) {
        List<Destination> patterns = matching(topic);
        if (patterns.isEmpty()) return null;
        List<FirstOffset> offsets = new ArrayList<>(patterns.size());
        for (Destination pattern : patterns) {
            Lane lane = pattern.lane(priority);
            offsets.add(new FirstOffset(
                    pattern.id(), priority, lane == null ? 0 : lane.logged().endOffset()));
        }
        return new FanOut(topic.name(), offsets);
    }

    /** Like {@link #fanOut}, for a transacted, scheduled or half message. */
    public @Nullable FanOut deferredFanOut(@Nullable Destination topic) {
        return topic == null || matching(topic).isEmpty() ? null : new FanOut(topic.name(), List.of());
    }

    void add(Destination pattern) {
        if (byName.put(pattern.name(), pattern) == null)
            patternsByShape.merge(Shape.of(pattern.name()), 1, Integer::sum);
        invalidate();
    }

    /** Forgets a deleted topic or pattern. */
    void remove(Destination destination) {
        matchesByTopic.remove(destination);
        if (!byName.remove(destination.name(), destination)) return;
        patternsByShape.computeIfPresent(Shape.of(destination.name()), (shape, count) -> count == 1 ? null : count - 1);
        invalidate();
    }

    private void invalidate() {
        matchesByTopic = new HashMap<>();
        version++;
    }
}
