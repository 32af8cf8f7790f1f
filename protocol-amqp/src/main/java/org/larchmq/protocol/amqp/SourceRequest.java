package org.larchmq.protocol.amqp;

import static java.util.Objects.requireNonNullElse;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.qpid.protonj2.types.DescribedType;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.TerminusDurability;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.message.ActiveMqName;
import org.larchmq.message.ArtemisSelectors;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;
import org.larchmq.message.Utf8;
import org.larchmq.message.Wildcards;
import org.larchmq.protocol.amqp.message.Addresses;
import org.larchmq.protocol.amqp.message.NodeName;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.message.MessageReader;
import org.larchmq.wire.Protocol;

/**
 * What a receiver asks for with its source and link name.
 *
 * @param echo the source to answer with
 */
@NullMarked
record SourceRequest(ConsumerRequest.Source source, ConsumerRequest.Terms terms, boolean isBrowser, Source echo) {
    private static final Symbol SELECTOR = Symbol.valueOf("apache.org:selector-filter:string");
    private static final Symbol NO_LOCAL = Symbol.valueOf("apache.org:no-local-filter:list");
    private static final UnsignedLong SELECTOR_CODE = UnsignedLong.valueOf(0x468C_0000_0004L);
    private static final UnsignedLong NO_LOCAL_CODE = UnsignedLong.valueOf(0x468C_0000_0003L);

    static boolean isDurable(Source remote) {
        return remote.getDurable() != null && remote.getDurable() != TerminusDurability.NONE;
    }

    static SourceRequest of(String linkName, Source remote, Address address) {
        Symbol[] capabilities = remote.getCapabilities();
        boolean isTopic = address.kind().isTopic();
        String selector = "";
        boolean noLocal = false;
        Map<Symbol, Object> applied = new LinkedHashMap<>();
        for (var filter :
                requireNonNullElse(remote.getFilter(), Map.<Symbol, Object>of()).entrySet()) {
            if (filter.getValue() == null) continue;
            if (!(filter.getValue() instanceof DescribedType described)) throw unknownFilter(filter.getKey());
            Object type = described.getDescriptor();
            if (SELECTOR.equals(type) || SELECTOR_CODE.equals(type)) selector = selectorOf(described, selector);
            else if (!NO_LOCAL.equals(type) && !NO_LOCAL_CODE.equals(type)) throw unknownFilter(filter.getKey());
            else if (isTopic) noLocal = true;
            else continue; // JMS clients may ask for no-local on a queue, where it has no meaning
            applied.put(filter.getKey(), described);
        }
        boolean durable = isTopic && isDurable(remote);
        boolean shared = isTopic && Capabilities.has(capabilities, Capabilities.SHARED);
        if (shared && noLocal)
            throw new ProtocolException(
                    ErrorCode.UNSUPPORTED,
                    "a shared subscription cannot be no-local; remove that filter, or the capability 'shared'");
        String name = durable || shared ? subscriptionName(linkName) : "";
        var terms = new ConsumerRequest.Terms(
                name, durable, shared, noLocal, shared && Capabilities.has(capabilities, Capabilities.GLOBAL));
        boolean isBrowser = !isTopic && Termini.COPY.equals(remote.getDistributionMode());
        return new SourceRequest(
                new ConsumerRequest.Source(address.kind(), address.name(), selector, true),
                terms,
                isBrowser,
                Termini.source(remote, address.kind(), terms, isBrowser, applied));
    }

    /** Like {@link #of}, for an address that is an {@link ActiveMqName} and has resolved to the given one. */
    static SourceRequest ofActiveMq(Source remote, NodeName node, Address resolved) {
        if (!resolved.kind().isTopic()) return of("", remote, resolved);
        DestinationKind kind = requireNonNullElse(node.kind(), DestinationKind.QUEUE);
        ActiveMqName meant = ActiveMqName.ofSource(kind, node.name());
        if (!meant.isSubscription()) meant = ActiveMqName.ofSource(DestinationKind.TOPIC, node.name());
        SourceRequest asked = of("", remote, new Address(kind, resolved.name()));
        meant.checkConsumer(asked.isBrowser, asked.terms.noLocal());
        return new SourceRequest(
                new ConsumerRequest.Source(resolved.kind(), resolved.name(), asked.source.selector(), true),
                ConsumerRequest.Terms.ofQueue(meant.subscription()),
                false,
                asked.echo);
    }

    /** Leaving a filter out of the attach would conform to the specification, but the common clients do not check that. */
    private static ProtocolException unknownFilter(Symbol key) {
        return new ProtocolException(
                ErrorCode.UNSUPPORTED,
                "a filter must be a described value of the type " + SELECTOR + " or " + NO_LOCAL
                        + "; replace or remove the filter '" + key + "'");
    }

    private static String selectorOf(DescribedType filter, String earlier) {
        if (earlier.isEmpty()
                && filter.getDescribed() instanceof String text
                && Utf8.encode(text).length <= Protocol.MAX_SELECTOR_BYTES) return text;
        throw new ProtocolException(
                ErrorCode.INVALID_SELECTOR,
                "a source takes one selector, a string of at most " + Protocol.MAX_SELECTOR_BYTES + " bytes");
    }

    /** Describes an existing subscription to a receiver that has attached without a source. */
    static SourceRequest of(Answer.SubscriptionFound found) {
        Map<Symbol, Object> filters = new LinkedHashMap<>();
        if (!found.source().selector().isEmpty())
            filters.put(
                    Symbol.valueOf("jms-selector"),
                    new UnknownDescribedType(SELECTOR_CODE, found.source().selector()));
        if (found.terms().noLocal())
            filters.put(Symbol.valueOf("no-local"), new UnknownDescribedType(NO_LOCAL_CODE, List.of()));
        Source whole = new Source()
                .setAddress(Addresses.format(Address.topic(found.source().name())))
                .setCapabilities(Capabilities.TOPIC, Capabilities.SHARED, Capabilities.GLOBAL);
        Source echo = Termini.source(whole, DestinationKind.TOPIC, found.terms(), false, filters);
        return new SourceRequest(found.source(), found.terms(), false, echo);
    }

    /** The links of one subscription differ after a bar. */
    static String subscriptionName(String linkName) {
        int bar = linkName.indexOf('|');
        return bar < 0 ? linkName : linkName.substring(0, bar);
    }

    /** @throws ProtocolException INVALID_SELECTOR */
    SourceRequest withTranslatedSelector() {
        String selector = ArtemisSelectors.translate(source.selector());
        return new SourceRequest(
                new ConsumerRequest.Source(source.kind(), source.name(), selector, true), terms, isBrowser, echo);
    }

    /** Whether the link's selector is that of a durable subscription, and closing the link deletes that. */
    boolean ownsSubscription() {
        return terms.durable() && !terms.asQueue();
    }

    boolean needsClientId() {
        return !terms.name().isEmpty() && !terms.global();
    }

    /** The destination that a message was consumed from; for a wildcard subscription, the matching topic. */
    Address destinationOf(MessageReader message) {
        Trail trail = message.trail();
        if (trail != null && source.kind().isTopic() && Wildcards.isPattern(source.name()))
            return new Address(trail.originKind(), trail.originName());
        return new Address(source.kind(), source.name());
    }
}
