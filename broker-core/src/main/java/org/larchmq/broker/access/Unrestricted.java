package org.larchmq.broker.access;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** See {@link Access#UNRESTRICTED}. */
final class Unrestricted implements Access, Audit {
    private final AccessRules rules =
            AccessRules.of(List.of(), List.of(new Role(Role.EVERYBODY, List.of(Grant.of("all", "#")))));

    @Override
    public AccessRules rules() {
        return rules;
    }

    @Override
    public CompletableFuture<Void> change(UnaryOperator<AccessRules> change) {
        return CompletableFuture.failedFuture(
                new IllegalStateException("this broker keeps no users or permissions; run one with `larchmq start`"));
    }

    @Override
    public Audit audit() {
        return this;
    }

    @Override
    public void record(AuditEvent event) {}
}
