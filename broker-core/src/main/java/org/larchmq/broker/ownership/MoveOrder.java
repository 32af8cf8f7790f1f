package org.larchmq.broker.ownership;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.routing.ListCodec;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Routes;

/**
 * The operator's order to move stored messages to their owners. A cluster has at most one. Layout: id 8, pattern name, drained
 * name, sources, changes, rate 4, reversed rules, repeated rules.
 *
 * @param id the metadata version that started it
 * @param drained the shard that is being drained, or empty
 * @param sources the shards whose messages under the pattern move
 * @param changes the patterns of the rules whose ordered messages move before their switch
 * @param rate messages per second and source; 0 for no limit
 * @param reversed changes that had switched without their messages. This order takes their slots and newer messages back to the
 *     old owners.
 * @param repeated those among them that the next order repeats with all messages
 */
@NullMarked
public record MoveOrder(
        long id,
        String pattern,
        String drained,
        List<String> sources,
        List<String> changes,
        int rate,
        List<PlacementRule> reversed,
        List<PlacementRule> repeated) {
    public MoveOrder withRate(int newRate) {
        return new MoveOrder(id, pattern, drained, sources, changes, newRate, reversed, repeated);
    }

    /** The rules among {@link #changes} that are still changing. */
    public List<PlacementRule> changing(Routes routes) {
        return changes.stream()
                .flatMap(each -> routes.rule(each).stream())
                .filter(PlacementRule::isChanging)
                .toList();
    }

    /** The rules among {@link #reversed} whose slots have not returned yet. */
    public List<PlacementRule> reversing(Routes routes) {
        return reversed.stream()
                .filter(rule -> routes.ruleFor(rule.pattern()).awaitsSwitch())
                .toList();
    }

    /** Whether messages may leave a shard. */
    public boolean takesFrom(String shard) {
        return sources.contains(shard)
                || reversed.stream().anyMatch(rule -> rule.route().takers().contains(shard));
    }

    public String subject() {
        return drained.isEmpty() ? "'" + pattern + "'" : "shard '" + drained + "'";
    }

    void encode(ByteWriter out) {
        ListCodec.writeNames(out.putLong(id).putShortString(pattern).putShortString(drained), sources);
        ListCodec.writeNames(out, changes);
        ListCodec.write(out.putInt(rate), reversed, PlacementRule::encode);
        ListCodec.write(out, repeated, PlacementRule::encode);
    }

    static MoveOrder decode(ByteReader in) {
        return new MoveOrder(
                in.getLong(),
                in.getShortString(),
                in.getShortString(),
                ListCodec.readNames(in),
                ListCodec.readNames(in),
                in.getInt(),
                ListCodec.read(in, PlacementRule::decode),
                ListCodec.read(in, PlacementRule::decode));
    }
}
