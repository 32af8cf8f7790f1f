package org.larchmq.broker.journal;

import java.util.List;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/** Entries about what administrators set while the broker runs. */
public sealed interface SettingEntry extends Entry {
    EntryKind SETTING_CHANGED = new EntryKind(
            50,
            "SETTING_CHANGED",
            "pattern name, setting name, value name: what destinations of the pattern have from here on; an empty value"
                    + " takes the setting back",
            SettingChanged::decode);

    EntryKind ACCESS_CHANGED = new EntryKind(
            59,
            "ACCESS_CHANGED",
            "key name, value string: a user or role of a cluster, or who has created a destination; an empty value removes it",
            AccessChanged::decode);

    List<EntryKind> KINDS = List.of(SETTING_CHANGED, ACCESS_CHANGED);

    /** A record about access has another value from now on. @param value empty for none; may hold a verifier */
    record AccessChanged(String key, String value) implements SettingEntry {
        @Override
        public EntryKind kind() {
            return ACCESS_CHANGED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putShortString(key).putString(value);
        }

        static AccessChanged decode(ByteReader in) {
            return new AccessChanged(in.getShortString(), in.getString());
        }

        @Override
        public String toString() {
            return "AccessChanged[" + key + "]";
        }
    }

    /** Destinations that a pattern names have another value of a setting from now on. @param value empty for none */
    record SettingChanged(String pattern, String setting, String value) implements SettingEntry {
        @Override
        public EntryKind kind() {
            return SETTING_CHANGED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putShortString(pattern).putShortString(setting).putShortString(value);
        }

        static SettingChanged decode(ByteReader in) {
            return new SettingChanged(in.getShortString(), in.getShortString(), in.getShortString());
        }
    }
}
