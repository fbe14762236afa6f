package io.primacy.election.core.store;

/**
 * Why a store that needs a recovery fails its calls.
 *
 * @param description what was found, and what happens next or what an operator must do
 * @param summary the same without those steps, which may be outdated when somebody reads them later
 */
public record RecoveryState(String description, String summary) {}
