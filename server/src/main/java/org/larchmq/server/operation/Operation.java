package org.larchmq.server.operation;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.server.monitor.Address;

/**
 * One thing that an administrator can ask for.
 *
 * @param name   its words on the command line, such as "destination purge"
 * @param role   the lowest console role that may call it
 * @param needs  permissions that, all together, serve in place of the role; empty when only the role does
 * @param isLocal whether it concerns the broker that is asked, and not its whole cluster
 * @param result the record that it answers with, or that its page holds
 */
public record Operation(
        String name,
        String summary,
        Effect effect,
        boolean isLocal,
        ShardPlan plan,
        ConsoleRole role,
        List<Need> needs,
        List<Parameter<?>> parameters,
        Class<?> result,
        boolean isList,
        Function<Call, ?> handler) {
    public static final String API = "/api/v1/";

    /** What a call does. All but READS are recorded in the audit file. */
    public enum Effect {
        READS,
        /** Shows contents of messages. */
        REVEALS,
        CHANGES,
        /** Cannot be taken back; has a dry run, and people are asked first. */
        DESTROYS
    }

    /** A permission on the destination that a parameter names. */
    public record Need(Permission permission, Parameter<Address> on) {}

    /** @throws IllegalStateException unless the operation has a plan that can merge its result */
    public Operation {
        if (!plan.canMerge(result, isList)) {
            throw new IllegalStateException("'" + name + "' answers with " + result.getSimpleName()
                    + ", but its shard plan merges " + plan.result().getSimpleName());
        }
    }

    /** @deprecated A scope does not say how to merge, so the operation runs on one shard. Use {@link Operations#named}. */
    @Deprecated
    public Operation(
            String name,
            String summary,
            Effect effect,
            boolean isLocal,
            Scope scope,
            ConsoleRole role,
            List<Need> needs,
            List<Parameter<?>> parameters,
            Class<?> result,
            boolean isList,
            Function<Call, ?> handler) {
        this(name, summary, effect, isLocal, ShardPlan.onSelf(scope), role, needs, parameters, result, isList, handler);
    }

    public Scope scope() {
        return plan.scope();
    }

    public String method() {
        return changes() ? "POST" : "GET";
    }

    boolean changes() {
        return effect == Effect.CHANGES || effect == Effect.DESTROYS;
    }

    public String path() {
        return API + name.replace(' ', '/');
    }

    /** Says who may call it; completes "needs". */
    public String rights() {
        if (role == ConsoleRole.NONE) return "a login";
        List<String> permissions = needs.stream()
                .map(need -> need.permission + " on the " + need.on.name())
                .toList();
        return "the role " + role + (needs.isEmpty() ? "" : ", or " + String.join(" and ", permissions));
    }

    /** Its name in the audit file. */
    public String action() {
        return name.replace(' ', '.');
    }

    static Builder reading(String name, String summary) {
        return new Builder(name, summary, Effect.READS).by(ConsoleRole.VIEWER);
    }

    static Builder revealing(String name, String summary) {
        return new Builder(name, summary, Effect.REVEALS);
    }

    static Builder changing(String name, String summary) {
        return new Builder(name, summary, Effect.CHANGES);
    }

    static Builder destroying(String name, String summary) {
        return new Builder(name, summary, Effect.DESTROYS);
    }

    static final class Builder {
        private final String name;
        private final String summary;
        private final Effect effect;
        private final List<Need> needs = new ArrayList<>();
        private final List<Parameter<?>> parameters = new ArrayList<>();
        private ConsoleRole role = ConsoleRole.OPERATOR;
        private boolean isLocal;
        private ShardPlan plan;

        private Builder(String name, String summary, Effect effect) {
            this.name = name;
            this.summary = summary;
            this.effect = effect;
        }

        Builder by(ConsoleRole lowest) {
            role = lowest;
            return this;
        }

        /** Adds a parameter that names a destination, and the permission on it that serves in place of the role. */
        Builder on(Parameter<Address> destination, Permission permission) {
            needs.add(new Need(permission, destination));
            return with(destination);
        }

        Builder with(Parameter<?>... more) {
            parameters.addAll(List.of(more));
            return this;
        }

        Builder local() {
            isLocal = true;
            return shards(ShardPlan.OWN_SHARD);
        }

        /** Required, unless the operation is {@link #local}. */
        Builder shards(ShardPlan declared) {
            plan = declared;
            return this;
        }

        Builder paged() {
            return with(Parameter.AFTER, Parameter.LIMIT);
        }

        <R> Operation answers(Class<R> result, Function<Call, R> handler) {
            return build(result, false, handler);
        }

        <R> Operation lists(Class<R> item, Function<Call, Page<R>> handler) {
            return build(item, true, handler);
        }

        Operation does(Function<Call, Outcome> handler) {
            return answers(Outcome.class, handler);
        }

        private Operation build(Class<?> result, boolean isList, Function<Call, ?> handler) {
            if (plan == null) throw new IllegalStateException("'" + name + "' must declare how it runs on shards");
            if (effect == Effect.DESTROYS) with(Parameter.DRY_RUN);
            if (plan.scope().takesShard()) with(Parameter.SHARD);
            return new Operation(
                    name,
                    summary,
                    effect,
                    isLocal,
                    plan,
                    role,
                    List.copyOf(needs),
                    List.copyOf(parameters),
                    result,
                    isList,
                    handler);
        }
    }
}
