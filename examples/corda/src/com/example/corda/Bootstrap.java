package com.example.corda;

import static java.util.Collections.emptyMap;
import static java.util.Collections.singletonList;
import static net.corda.nodeapi.internal.KeyStoreConfigHelpersKt.createDevNetworkMapCa;
import static net.corda.nodeapi.internal.KeyStoreConfigHelpersKt.getDEV_ROOT_CA;

import java.lang.reflect.Method;
import java.nio.file.Paths;
import java.time.Instant;
import java.util.List;
import net.corda.core.identity.CordaX500Name;
import net.corda.core.identity.Party;
import net.corda.core.node.NetworkParameters;
import net.corda.core.node.NotaryInfo;
import net.corda.nodeapi.internal.DevIdentityGenerator;
import net.corda.nodeapi.internal.network.NetworkBootstrapper;
import net.corda.nodeapi.internal.network.NetworkParametersCopier;

/** Writes development keys and network parameters, using internals of Corda 4.11. */
final class Bootstrap {
  private static final int MAX_BYTES = 10 << 20;

  public static void main(String[] args) throws Exception {
    Method initialise = NetworkBootstrapper.class.getDeclaredMethod("initialiseSerialization");
    initialise.setAccessible(true);
    initialise.invoke(new NetworkBootstrapper());
    createIdentity("big", "Bank");
    // Issuing cash names a notary, but never contacts it.
    List<NotaryInfo> notaries =
        singletonList(new NotaryInfo(createIdentity("notary", "Notary"), false));
    NetworkParameters parameters =
        new NetworkParameters(4, notaries, MAX_BYTES, MAX_BYTES, Instant.now(), 1, emptyMap());
    new NetworkParametersCopier(parameters, createDevNetworkMapCa(getDEV_ROOT_CA()), true, false)
        .install(Paths.get("big"));
  }

  private static Party createIdentity(String folder, String organisation) {
    return DevIdentityGenerator.INSTANCE.installKeyStoreWithNodeIdentity(
        Paths.get(folder), new CordaX500Name(organisation, "London", "GB"));
  }
}
