package com.example.corda;

import co.paralleluniverse.fibers.Suspendable;
import java.time.Duration;
import java.util.Collections;
import java.util.Currency;
import net.corda.core.contracts.Amount;
import net.corda.core.contracts.Issued;
import net.corda.core.flows.FinalityFlow;
import net.corda.core.flows.FlowException;
import net.corda.core.flows.FlowLogic;
import net.corda.core.flows.StartableByRPC;
import net.corda.core.identity.Party;
import net.corda.core.transactions.SignedTransaction;
import net.corda.core.transactions.TransactionBuilder;
import net.corda.finance.contracts.asset.Cash;

/** Issues cash to this node, and does so only once even if Corda replays the flow. */
@StartableByRPC
public final class IssueOnce extends FlowLogic<String> {
  private final long cents;

  public IssueOnce(long cents) {
    this.cents = cents;
  }

  @Suspendable
  @Override
  public String call() throws FlowException {
    Party notary = getServiceHub().getNetworkParameters().getNotaries().get(0).getIdentity();
    Party bank = getOurIdentity();
    Issued<Currency> dollars = new Issued<>(bank.ref((byte) 1), Currency.getInstance("USD"));
    TransactionBuilder builder = new TransactionBuilder(notary);
    new Cash().generateIssue(builder, new Amount<>(cents, dollars), bank, notary);
    SignedTransaction transaction = getServiceHub().signInitialTransaction(builder);
    // Writes a checkpoint, so that a replay records this transaction instead of building another.
    sleep(Duration.ofMillis(1));
    return subFlow(new FinalityFlow(transaction, Collections.emptyList())).getId().toString();
  }
}
