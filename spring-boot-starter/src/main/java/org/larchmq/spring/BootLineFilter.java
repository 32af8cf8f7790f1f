package org.larchmq.spring;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.util.ClassUtils;

/** Disables Boot 4's JMS auto-configuration, which the starter depends on, when the application runs on Boot 3.5. */
@NullMarked
final class BootLineFilter implements AutoConfigurationImportFilter {
    static final String BOOT_3_JMS = "org.springframework.boot.autoconfigure.jms.";
    static final String BOOT_4_JMS = "org.springframework.boot.jms.autoconfigure.";

    @Override
    public boolean[] match(@Nullable String[] candidates, AutoConfigurationMetadata metadata) {
        boolean isBoot3 =
                ClassUtils.isPresent(BOOT_3_JMS + "JmsAutoConfiguration", AutoConfiguration.class.getClassLoader());
        boolean[] matches = new boolean[candidates.length];
        for (int i = 0; i < candidates.length; i++) {
            String candidate = candidates[i]; // null if an earlier filter has rejected it
            matches[i] = !isBoot3 || candidate == null || !candidate.startsWith(BOOT_4_JMS);
        }
        return matches;
    }
}
