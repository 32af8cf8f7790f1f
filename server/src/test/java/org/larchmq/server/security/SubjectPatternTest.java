package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubjectPatternTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "CN=shop,O=Example|shop",
                "C=DE,O=Example,CN=shop|shop",
                "CN=shop,O=Other|",
                "CN=shop\\,O=Example|",
                "CN=shop,CN=admin,O=Example|",
                "CN=shop+OU=x,O=Example|",
                "OU=CN\\=admin,O=Example|"
            })
    void onlyASubjectWithAllPartsAndOneNameIsAUser(String subject, String user) {
        assertThat(SubjectPattern.parse("CN=${user}, O=Example").userOf(new X500Principal(subject)))
                .isEqualTo(Optional.ofNullable(user));
    }
}
