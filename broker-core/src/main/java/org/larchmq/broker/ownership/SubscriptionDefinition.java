package org.larchmq.broker.ownership;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.selector.Selector;
import org.larchmq.broker.selector.SelectorHistory;
import org.larchmq.broker.selector.SelectorSyntaxException;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.ConsumerRequest.GroupStart;
import org.larchmq.broker.session.Requester;
import org.larchmq.broker.settings.ShellArguments;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.state.SubscriptionTerms;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Wildcards;
import org.larchmq.routing.ListCodec;
import org.larchmq.routing.Routes;

/**
 * A durable subscription that exists on shards other than main.
 *
 * <pre>
 * | state    | its shards                     | becomes, once all of them have done so |
 * | CREATING | create it, and refuse consumers | ACTIVE                                |
 * | ACTIVE   | accept consumers               |                                        |
 * | DELETING | end its consumers and delete it | removed                               |
 *
 * layout: topic name, isPattern 1, owner name, name, shared 1, noLocal 1, selector string, groupStart 1, user name, state 1,
 *         and then, as far as needed: deletionCause string, which releases before 0.5 ignore,
 *         earlier selectors 4, each a string, and the commandId 8 and user name of the deletion
 * </pre>
 *
 * @param user whose quota it counts against; empty for none
 * @param deletionCause what the shards log with the number of their deleted messages; empty if unknown
 * @param deletedBy what the shards record for an undo
 */
@NullMarked
public record SubscriptionDefinition(
        String topic,
        boolean isPattern,
        SubscriptionTerms terms,
        GroupStart groupStart,
        String user,
        State state,
        String deletionCause,
        Requester deletedBy) {
    /** The order is part of the layout. */
    public enum State {
        CREATING,
        ACTIVE,
        DELETING
    }

    /** Describes an existing subscription. */
    public static SubscriptionDefinition of(Subscription subscription) {
        Destination topic = subscription.destination();
        return new SubscriptionDefinition(
                topic.name(),
                topic.isPattern(),
                subscription.terms(),
                subscription.isGroup() ? GroupStart.AUTO : GroupStart.NONE,
                "",
                State.ACTIVE,
                "",
                Requester.UNKNOWN);
    }

    /** Describes the subscription that a client asks for. */
    public static SubscriptionDefinition of(Client client, ConsumerRequest.Source source, ConsumerRequest.Terms asked) {
        var terms = new SubscriptionTerms(
                client.subscriptionOwner(asked.global()),
                asked.name(),
                true,
                asked.shared(),
                asked.noLocal() && !asked.shared(),
                source.condition());
        return new SubscriptionDefinition(
                source.name(),
                source.allowsWildcards() && Wildcards.isPattern(source.name()),
                terms,
                asked.groupStart(),
                client.user(),
                State.CREATING,
                "",
                Requester.UNKNOWN);
    }

    /** Looks a definition up in a full copy of the metadata. */
    public static Optional<SubscriptionDefinition> find(Map<String, byte[]> records, SubscriptionName name) {
        return Optional.ofNullable(records.get(keyOf(name))).map(SubscriptionDefinition::fromBytes);
    }

    /** The key of a definition in the metadata. */
    public static String keyOf(SubscriptionName name) {
        return PlacementUpdate.SUBSCRIPTIONS + name.key();
    }

    public static SubscriptionDefinition fromBytes(byte[] value) {
        return decode(new ByteReader(ByteBuffer.wrap(value)));
    }

    public byte[] toBytes() {
        ByteWriter out = new ByteWriter(128);
        encode(out);
        return out.toByteArray();
    }

    /** The command line that creates this subscription. */
    public String createCommand() {
        return "larchmq subscription create " + ShellArguments.quote(topic) + " " + nameArguments()
                + " --kind " + (isGroup() ? "group" : terms.shared() ? "shared" : "unshared")
                + (terms.selector().isEmpty() ? "" : " --selector " + ShellArguments.quote(terms.selector()))
                + (terms.noLocal() ? " --no-local" : "")
                + (!isPattern && Wildcards.isPattern(topic) ? " --literal" : "");
    }

    public String deleteCommand() {
        return "larchmq subscription delete " + nameArguments();
    }

    /** The command line that gives this subscription another selector. */
    public String setCommand(String selector) {
        boolean isPlain =
                selector.chars().noneMatch(c -> "\"$`\\!".indexOf(c) >= 0); // selectors are full of single quotes
        return "larchmq subscription set " + ShellArguments.quote(topic) + " " + nameArguments() + " --selector "
                + (isPlain ? '"' + selector + '"' : ShellArguments.quote(selector));
    }

    /** The command line that makes this subscription keep what a selector matches too. */
    public String widenCommand(String selector) {
        try {
            return setCommand(SelectorHistory.union(terms.selector(), selector));
        } catch (SelectorSyntaxException tooLarge) {
            return setCommand("SELECTOR");
        }
    }

    private String nameArguments() {
        return ShellArguments.quote(terms.name())
                + (terms.owner().isEmpty() ? "" : " --client " + ShellArguments.quote(terms.owner()));
    }

    /** Whether a shard's subscription of this name can follow this definition without being replaced. */
    public boolean fits(Subscription local) {
        return isGroup() ? topic.equals(local.destination().name()) : admits(of(local), false);
    }

    /** Whether a consumer that asks for a subscription attaches to this one as it is. */
    public boolean admits(SubscriptionDefinition wanted, boolean widens) {
        if (!differsOnlyInSelector(wanted)) return false;
        String stated = wanted.terms.selector();
        if (isGroup() || wanted.isGroup()) return Selector.isSame(terms.selector(), stated);
        return widens ? selectors().covers(stated) : selectors().admits(stated);
    }

    /** Whether a change in place could make this subscription the other. */
    public boolean differsOnlyInSelector(SubscriptionDefinition other) {
        return topic.equals(other.topic)
                && terms.withSelectors("", List.of()).equals(other.terms.withSelectors("", List.of()));
    }

    /**
     * Returns this subscription with a selector that also matches what another one does.
     *
     * @throws ProtocolException if there is no such selector within the limits, or this is a consumer group
     */
    public SubscriptionDefinition widenedBy(String selector) {
        requireNoGroup();
        try {
            return withSelectors(selectors().widenedBy(selector));
        } catch (SelectorSyntaxException e) {
            throw new ProtocolException(
                    ErrorCode.INVALID_SELECTOR,
                    "the durable " + name() + " cannot be widened (" + e.getMessage()
                            + "); give it a selector that includes"
                            + " this one and those of its other consumers, for example: " + setCommand(selector));
        }
    }

    /**
     * Returns this subscription with another selector.
     *
     * @throws ProtocolException if it is a consumer group
     */
    public SubscriptionDefinition changedTo(String selector) {
        requireNoGroup();
        return withSelectors(selectors().changedTo(selector));
    }

    private void requireNoGroup() {
        if (isGroup())
            throw new ProtocolException(
                    ErrorCode.SUBSCRIPTION_CONFLICT,
                    "the " + name()
                            + " is a RocketMQ consumer group, which has the filter of its latest consumer and keeps"
                            + " its backlog; change the filter in its consumers");
    }

    public SubscriptionDefinition withSelectors(SelectorHistory selectors) {
        return new SubscriptionDefinition(
                topic,
                isPattern,
                terms.withSelectors(selectors.current(), selectors.earlier()),
                groupStart,
                user,
                state,
                deletionCause,
                deletedBy);
    }

    private SelectorHistory selectors() {
        return new SelectorHistory(terms.selector(), terms.earlierSelectors());
    }

    /** Describes the backlog that following this definition would discard, and the remedy. Only a restore leads to that. */
    public Optional<String> conflictWith(Subscription local, String shard) {
        if (fits(local) || local.unsettled() == 0) return Optional.empty();
        String source = "topic://" + local.destination().name();
        return Optional.of("the durable " + name() + " has messages on shard '" + shard
                + "', but the cluster defines it with another topic, selector or kind, and it misses new messages there until these are gone:"
                + " save them with 'larchmq export --shard "
                + shard + "'"
                + " while its topic is placed on that shard, then run: larchmq destination purge "
                + ShellArguments.quote(source)
                + " --subscription " + nameArguments() + " --shard " + shard);
    }

    /** Throws SUBSCRIPTION_CONFLICT if there is a {@link #conflictWith} a shard's subscription. */
    public void requireNoConflict(@Nullable Subscription local, String shard) {
        if (local == null) return;
        conflictWith(local, shard).ifPresent(conflict -> {
            throw new ProtocolException(ErrorCode.SUBSCRIPTION_CONFLICT, conflict);
        });
    }

    public SubscriptionName name() {
        return new SubscriptionName(terms.owner(), terms.name());
    }

    /** Ignores {@link #isPattern}: an existing subscription keeps its reading of the topic's name. */
    public boolean matches(SubscriptionDefinition other) {
        return topic.equals(other.topic) && isSame(terms, other.terms);
    }

    /** Whether two subscribers ask for the same subscription, although they may spell its selector differently. */
    public static boolean isSame(SubscriptionTerms first, SubscriptionTerms second) {
        return first.withSelectors(second.selector(), second.earlierSelectors()).equals(second)
                && Selector.isSame(first.selector(), second.selector());
    }

    /** A consumer group changes its selector in place, and keeps its backlog. */
    public boolean isGroup() {
        return groupStart != GroupStart.NONE;
    }

    public List<String> shards(Routes routes) {
        return routes.readers(DestinationKind.TOPIC, topic);
    }

    /** A subscription that is only on main needs no definition in the metadata. */
    public boolean isOnlyOnMain(Routes routes) {
        return shards(routes).equals(List.of(Routes.MAIN));
    }

    public SubscriptionDefinition withState(State next) {
        return new SubscriptionDefinition(topic, isPattern, terms, groupStart, user, next, "", Requester.UNKNOWN);
    }

    public SubscriptionDefinition deleting(String cause) {
        return deleting(cause, Requester.UNKNOWN);
    }

    public SubscriptionDefinition deleting(String cause, Requester requester) {
        return new SubscriptionDefinition(topic, isPattern, terms, groupStart, user, State.DELETING, cause, requester);
    }

    void encode(ByteWriter out) {
        out.putShortString(topic)
                .putByte(isPattern ? 1 : 0)
                .putShortString(terms.owner())
                .putShortString(terms.name());
        out.putByte(terms.shared() ? 1 : 0).putByte(terms.noLocal() ? 1 : 0).putString(terms.selector());
        ListCodec.writeChoice(out, List.of(GroupStart.values()), groupStart);
        out.putShortString(user);
        ListCodec.writeChoice(out, List.of(State.values()), state);
        List<String> earlier = terms.earlierSelectors();
        boolean hasRequester = !deletedBy.equals(Requester.UNKNOWN);
        if (!deletionCause.isEmpty() || !earlier.isEmpty() || hasRequester) out.putString(deletionCause);
        if (!earlier.isEmpty() || hasRequester) out.putList(earlier, (text, to) -> to.putString(text));
        if (hasRequester) out.putLong(deletedBy.commandId()).putShortString(deletedBy.user());
    }

    static SubscriptionDefinition decode(ByteReader in) {
        var definition = new SubscriptionDefinition(
                in.getShortString(),
                in.getByte() != 0,
                new SubscriptionTerms(
                        in.getShortString(),
                        in.getShortString(),
                        true,
                        in.getByte() != 0,
                        in.getByte() != 0,
                        in.getString()),
                in.getChoice(List.of(GroupStart.values())),
                in.getShortString(),
                in.getChoice(List.of(State.values())),
                in.remaining() > 0 ? in.getString() : "",
                Requester.UNKNOWN);
        if (in.remaining() == 0) return definition;
        definition = definition.withSelectors(
                new SelectorHistory(definition.terms.selector(), in.getList(ByteReader::getString)));
        if (in.remaining() == 0) return definition;
        return definition.deleting(definition.deletionCause, new Requester(in.getLong(), in.getShortString()));
    }
}
