package org.larchmq.cluster.member;

import org.jspecify.annotations.NullMarked;

/** The logger name that the classes of this package share, so that operators configure one. */
@NullMarked
final class MemberLog {
    static final String NAME = "org.larchmq.cluster.member.Member";

    private MemberLog() {}
}
