package org.larchmq.server.operation;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.query.Listings;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.message.SpellingHints;
import org.larchmq.server.monitor.Address;

/** Lists the caller's own destinations. It reveals no statistics, since those need a role or the permission {@code manage}. */
@NullMarked
public final class PermittedDestinations {
    /** The others do not reveal a name: a user who may send to {@code inbox.*} must not learn who has an inbox. */
    private static final List<Permission> REVEALING = List.of(Permission.CONSUME, Permission.BROWSE, Permission.MANAGE);

    private static final Parameter<Optional<Address>> ONLY = Parameter.DESTINATION.optional();
    private static final RecordMerge ROW = RecordMerge.of(PermittedDestination.class)
            .first("destination", "permissions", "operations")
            .build();

    /**
     * @param operations those that the permissions allow, present if the call names the destination. A move or copy also needs a
     *     permission on its target.
     */
    public record PermittedDestination(String destination, List<String> permissions, List<String> operations) {}

    private PermittedDestinations() {}

    static Operation operation() {
        return Operation.reading(
                        "destination permitted",
                        "List the destinations on which you have the permission consume, browse or manage.")
                .by(ConsoleRole.NONE)
                .shards(ShardPlan.totals(RowOrder.BY_DESTINATION, ShardedTotals::destination, ROW))
                .with(ONLY, DestinationOperations.SEARCH)
                .paged()
                .lists(PermittedDestination.class, PermittedDestinations::list);
    }

    private static Page<PermittedDestination> list(Call call) {
        Optional<Address> only = call.get(ONLY);
        String search = call.get(DestinationOperations.SEARCH);
        return call.list(listings -> {
                    // Filtering precedes paging, so that the total and the cursor say nothing about other destinations.
                    Listings.Filter filter = (isTopic, name) -> {
                        Address address = new Address(isTopic, name);
                        return only.orElse(address).equals(address)
                                && SpellingHints.isFoundBy(search, isTopic, name)
                                && !listings.isTemporary(isTopic, name)
                                && REVEALING.stream().anyMatch(permission -> call.may(permission, address));
                    };
                    return listings.destinations(
                            ShardedTotals.restrict(call, filter), Listings.Order.NAME, call.after(), call.limit());
                })
                .map(view -> describe(call, view.destination()));
    }

    private static PermittedDestination describe(Call call, String destination) {
        Address address = Address.parse(destination);
        List<Permission> held = Stream.of(Permission.values())
                .filter(permission -> call.may(permission, address))
                .toList();
        return new PermittedDestination(
                destination,
                held.stream().map(Permission::toString).toList(),
                call.get(ONLY).isPresent() ? operationsAllowedBy(held) : List.of());
    }

    private static List<String> operationsAllowedBy(List<Permission> held) {
        return Operations.all().stream()
                .filter(each -> !each.needs().isEmpty()
                        && held.contains(each.needs().get(0).permission()))
                .map(Operation::name)
                .toList();
    }
}
