package io.primacy.lab.inventory;

/** Says what users lose when a later version lacks something. */
interface Losses {

  /** A released entry is gone or has changed. */
  String ofEntry(String section, String text);

  /** A released section is gone with all of its entries. */
  String ofSection(String section);

  /** Existing users must do something that they did not have to do. */
  String ofDemand(String section, String text);
}
