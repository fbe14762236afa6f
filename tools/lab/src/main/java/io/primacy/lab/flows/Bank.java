package io.primacy.lab.flows;

import io.primacy.lab.cluster.Check;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;

/** The accounts and transfers of the example: creates them, and audits them at the end. */
final class Bank {

  private static final int OPENING_BALANCE = 100;

  private final Statement database;
  private final Random random = new Random(1);
  private int ordered;

  private Bank(Statement database) {
    this.database = database;
  }

  /** Creates the tables, with an account for each customer. */
  static Bank open(Statement database) throws SQLException {
    database.execute("create table account (customer varchar(20) primary key, balance bigint)");
    database.execute(
        "create table transfer (id serial primary key, payer varchar(20), payee varchar(20),"
            + " amount bigint, booked bigint default 0, runs int default 0)");
    StringJoiner rows = new StringJoiner(", ", "insert into account values ", "");
    for (int i = 1; i <= FlowNode.CUSTOMERS; i++) {
      rows.add("('customer-" + i + "', " + OPENING_BALANCE + ")");
    }
    database.execute(rows.toString());
    return new Bank(database);
  }

  /** Adds transfers between different customers. Some exceed the payer's balance. */
  void order(int count) throws SQLException {
    StringJoiner rows =
        new StringJoiner(", ", "insert into transfer (payer, payee, amount) values ", "");
    for (int i = 0; i < count; i++) {
      int payer = random.nextInt(FlowNode.CUSTOMERS);
      int payee = (payer + 1 + random.nextInt(FlowNode.CUSTOMERS - 1)) % FlowNode.CUSTOMERS;
      int amount = 1 + random.nextInt(OPENING_BALANCE);
      rows.add("('customer-" + (payer + 1) + "', 'customer-" + (payee + 1) + "', " + amount + ")");
    }
    database.execute(rows.toString());
    ordered += count;
  }

  int ordered() {
    return ordered;
  }

  /** The transfers that were booked or declined. */
  long decided() throws SQLException {
    return number("select count(*) from transfer where runs > 0");
  }

  List<Check> audit() throws SQLException {
    long once = number("select count(*) from transfer where runs = 1");
    long declined = number("select count(*) from transfer where runs > 0 and booked = 0");
    long total = number("select sum(balance) from account");
    long opening = (long) OPENING_BALANCE * FlowNode.CUSTOMERS;
    long correct =
        number(
            """
            select count(*) from account where balance >= 0 and balance = %s
              + (select coalesce(sum(booked), 0) from transfer where payee = customer)
              - (select coalesce(sum(booked), 0) from transfer where payer = customer)\
            """
                .formatted(OPENING_BALANCE));
    return List.of(
        new Check(
            "each transfer was decided exactly once",
            once == ordered,
            once + " of " + ordered + ", " + declined + " declined for lack of money"),
        new Check("no money was lost or created", total == opening, total + " of " + opening),
        new Check(
            "each balance matches its transfers and is not negative",
            correct == FlowNode.CUSTOMERS,
            correct + " of " + FlowNode.CUSTOMERS));
  }

  private long number(String query) throws SQLException {
    try (ResultSet rows = database.executeQuery(query)) {
      rows.next();
      return rows.getLong(1);
    }
  }
}
