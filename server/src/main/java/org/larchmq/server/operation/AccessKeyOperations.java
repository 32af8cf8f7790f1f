package org.larchmq.server.operation;

import static org.larchmq.broker.access.ConsoleRole.ADMIN;
import static org.larchmq.server.operation.Operation.changing;
import static org.larchmq.server.operation.Operation.destroying;
import static org.larchmq.server.operation.Operation.reading;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.AccessKey;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.User;
import org.larchmq.broker.administration.Changes;
import org.larchmq.server.monitor.AdminError;

/** Operations on the access keys of RocketMQ clients. A secret appears only in the answer that creates it. */
@NullMarked
public final class AccessKeyOperations {
    private static final Parameter<String> USER =
            Parameter.text("user", "The user whose permissions and quotas the key has.");
    private static final Parameter<String> KEY = Parameter.text("accessKey", "The access key, without its secret.");

    public record AccessKeyView(String accessKey, String user) {}

    public record NewAccessKey(String accessKey, String secretKey) {}

    private AccessKeyOperations() {}

    static List<Operation> all() {
        return List.of(
                reading("accesskey list", "List access keys, without their secrets.")
                        .shards(ShardPlan.OWN_SHARD)
                        .by(ADMIN)
                        .paged()
                        .lists(AccessKeyView.class, call -> call.page(views(call.rules()))),
                changing(
                                "accesskey create",
                                "Create an access key for RocketMQ clients. Its secret is shown only once.")
                        .shards(ShardPlan.METADATA)
                        .by(ADMIN)
                        .with(USER)
                        .answers(NewAccessKey.class, AccessKeyOperations::create),
                destroying(
                                "accesskey delete",
                                "Delete an access key. Its clients are refused from their next request, except by a shard that is cut off.")
                        .shards(ShardPlan.METADATA)
                        .by(ADMIN)
                        .with(KEY)
                        .does(call -> AccessOperations.remove(
                                call, "access key '" + call.get(KEY) + "'", rules -> without(rules, call.get(KEY)))));
    }

    private static List<AccessKeyView> views(AccessRules rules) {
        return rules.users().stream()
                .flatMap(user -> user.accessKeys().stream().map(key -> new AccessKeyView(key.id(), user.name())))
                .toList();
    }

    private static NewAccessKey create(Call call) {
        call.change(Changes::requireAccessKeys);
        AccessKey key = AccessKey.generate();
        AccessOperations.change(
                call,
                "Created access key '" + key + "'",
                rules -> rules.withUser(
                        rules.user(call.get(USER)).name(),
                        user -> user.withAccessKeys(Stream.concat(user.accessKeys().stream(), Stream.of(key))
                                .toList())));
        return new NewAccessKey(key.id(), key.secret());
    }

    private static AccessRules without(AccessRules rules, String id) {
        User owner = rules.findUserByAccessKey(id)
                .orElseThrow(() ->
                        AdminError.NOT_FOUND.because("there is no such access key", "see 'larchmq accesskey list'"));
        return rules.withUser(
                owner.name(),
                user -> user.withAccessKeys(user.accessKeys().stream()
                        .filter(key -> !key.id().equals(id))
                        .toList()));
    }
}
