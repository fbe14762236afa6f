package io.primacy.election.atomix;

import io.primacy.testing.NeedsLinux;
import io.primacy.voters.ChangingAddresses;
import io.primacy.voters.VoterProcesses;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("service")
@NeedsLinux("the voters have several loopback addresses")
final class ChangingAddressesTest extends ChangingAddresses {

  @Override
  protected VoterProcesses start(String host, List<String> options) throws IOException {
    return new ProcessVoters(TestVoters.LEASE, host, options);
  }
}
