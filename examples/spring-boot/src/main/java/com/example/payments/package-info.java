/**
 * A payments service. The leader pays invoices and books receipts; every instance takes transfers.
 */
@NullMarked
package com.example.payments;

import org.jspecify.annotations.NullMarked;
