package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.raft.RaftTls.Role;
import java.io.IOException;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CertificateRoleTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "CN=n1,OU=primacy-voter; VOTER",
        "CN=n1,OU=loans+OU=primacy-voter; VOTER",
        "CN=alice+OU=primacy-writer,O=Bank; WRITER",
        "CN=x,OU=primacy-voter,OU=primacy-reader; READER",
        "CN=x,OU=loans+OU=primacy-voter+OU=primacy-writer; WRITER",
        "CN=n1,OU=primacy-voter+OU=primacy-writer; WRITER",
        "CN=n1,OU=loans+OU=primacy-reader,OU=primacy-voter; READER",
        "CN=primacy-voter+OU=loans;",
        "CN=x,OU=loans\\+OU=primacy-voter;"
      })
  void everyUnitOfTheSubjectCanNameTheRole(String subject, Role role) throws IOException {
    assertThat(RaftTls.findRole(new X500Principal(subject).getName()))
        .isEqualTo(Optional.ofNullable(role));
  }
}
