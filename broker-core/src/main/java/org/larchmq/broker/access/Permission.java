package org.larchmq.broker.access;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.larchmq.message.TextValues;

/** What a user can be allowed to do to a destination. No permission includes another one. */
public enum Permission {
    /** Send messages, and cancel or reschedule delayed ones by their id. */
    SEND,
    /** Receive messages, and create and delete subscriptions. */
    CONSUME,
    /** Read messages without taking them. */
    BROWSE,
    /** Create the destination. */
    CREATE,
    /** Delete the destination. */
    DELETE,
    /** See its figures and settings, pause it, purge it, and list and cancel its delayed messages. */
    MANAGE;

    /** @throws IllegalArgumentException when no permission has the name */
    public static Permission parse(String name) {
        for (Permission permission : values()) if (permission.toString().equalsIgnoreCase(name)) return permission;
        throw new IllegalArgumentException(
                "'" + name + "' is not a permission; use send, consume, browse, create, delete or manage");
    }

    /** Reads names that are separated by commas, or {@code all}. @throws IllegalArgumentException for an unknown name */
    public static Set<Permission> parseList(String names) {
        if (TextValues.isKeyword(names, "all")) return EnumSet.allOf(Permission.class);
        Set<Permission> permissions = EnumSet.noneOf(Permission.class);
        for (String name : TextValues.list(names)) permissions.add(parse(name));
        return permissions;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
