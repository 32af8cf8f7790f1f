package org.larchmq.protocol.amqp;

import static java.util.Objects.requireNonNullElse;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.DeleteOnClose;
import org.apache.qpid.protonj2.types.messaging.LifetimePolicy;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.TerminusDurability;
import org.apache.qpid.protonj2.types.messaging.TerminusExpiryPolicy;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.message.DestinationKind;
import org.larchmq.protocol.message.Address;

/** Describes the broker's end of a link by what is in force, whatever the client has asked for (specification 3.5). */
@NullMarked
final class Termini {
    static final Symbol COPY = Symbol.valueOf("copy");

    private static final Symbol MOVE = Symbol.valueOf("move");
    private static final Symbol LIFETIME_POLICY = Symbol.valueOf("lifetime-policy");
    private static final Symbol DISTRIBUTION_MODES = Symbol.valueOf("supported-dist-modes");
    private static final Map<Symbol, Object> DYNAMIC_NODE = Map.of(LIFETIME_POLICY, DeleteOnClose.getInstance());
    private static final List<Symbol> OUTCOMES = List.of(
            Accepted.DESCRIPTOR_SYMBOL,
            Rejected.DESCRIPTOR_SYMBOL,
            Released.DESCRIPTOR_SYMBOL,
            Modified.DESCRIPTOR_SYMBOL);

    private Termini() {}

    /** @throws Violation if a standard property has the wrong type */
    static void checkNodeProperties(@Nullable Map<Symbol, Object> properties) {
        if (properties == null) return;
        Object policy = properties.get(LIFETIME_POLICY);
        if (policy != null && !(policy instanceof LifetimePolicy))
            throw Violation.ofLink(AmqpError.INVALID_FIELD, LIFETIME_POLICY + " must be a lifetime policy");
        Object modes = properties.get(DISTRIBUTION_MODES);
        if (modes != null && !(modes instanceof Symbol || modes instanceof Symbol[] || modes instanceof String))
            throw Violation.ofLink(AmqpError.INVALID_FIELD, DISTRIBUTION_MODES + " must consist of symbols");
    }

    /** @param to null for an anonymous link */
    static Target target(Target asked, @Nullable Address to) {
        Target target = new Target().setExpiryPolicy(TerminusExpiryPolicy.LINK_DETACH);
        if (to == null) return target;
        if (asked.isDynamic()) target.setDynamic(true).setDynamicNodeProperties(DYNAMIC_NODE);
        return target.setAddress(asked.isDynamic() ? to.name() : asked.getAddress())
                .setCapabilities(among(asked.getCapabilities(), Capabilities.of(to.kind())));
    }

    /** @param filters those that are applied */
    static Source source(
            Source asked,
            DestinationKind kind,
            ConsumerRequest.Terms terms,
            boolean isBrowser,
            Map<Symbol, Object> filters) {
        List<Symbol> capabilities = new ArrayList<>(Capabilities.of(kind));
        if (terms.shared()) capabilities.add(Capabilities.SHARED);
        if (terms.global()) capabilities.add(Capabilities.GLOBAL);
        Source source = new Source()
                .setAddress(asked.getAddress())
                .setDurable(terms.durable() ? TerminusDurability.CONFIGURATION : TerminusDurability.NONE)
                .setExpiryPolicy(terms.durable() ? TerminusExpiryPolicy.NEVER : TerminusExpiryPolicy.LINK_DETACH)
                .setDistributionMode(isBrowser || kind.isTopic() ? COPY : MOVE)
                .setFilter(filters.isEmpty() ? null : filters)
                .setDefaultOutcome(requireNonNullElse(asked.getDefaultOutcome(), new Modified(true, false)))
                .setOutcomes(OUTCOMES.toArray(Symbol[]::new))
                .setCapabilities(among(asked.getCapabilities(), capabilities));
        return asked.isDynamic() ? source.setDynamic(true).setDynamicNodeProperties(DYNAMIC_NODE) : source;
    }

    private static Symbol @Nullable [] among(Symbol @Nullable [] asked, List<Symbol> applied) {
        Symbol[] both =
                applied.stream().filter(each -> Capabilities.has(asked, each)).toArray(Symbol[]::new);
        return both.length == 0 ? null : both;
    }

    /** Whether a sender understands the outcome {@code rejected}. Most clients do without listing any outcome. */
    static boolean allowsRejection(@Nullable Source sender) {
        Symbol[] outcomes = sender == null ? null : sender.getOutcomes();
        return outcomes == null || outcomes.length == 0 || Capabilities.has(outcomes, Rejected.DESCRIPTOR_SYMBOL);
    }
}
