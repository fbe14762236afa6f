import io.primacy.mysql.MysqlServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;

/**
 * The MariaDB of the tests comes without client programs, so this replaces them.
 *
 * <pre>
 * install PORT DIR     creates a database, and prints the command of its server, one word a line
 * execute PORT SQL
 * dump PORT            prints the SQL that restores all tables
 * records PORT DIR     writes each record to the file DIR/KIND/NAME
 * </pre>
 */
class Mariadb {

  public static void main(String[] arguments) throws Exception {
    int port = Integer.parseInt(arguments[1]);
    if (arguments[0].equals("install")) {
      MysqlServer.command(Path.of(arguments[2]), port).forEach(System.out::println);
      return;
    }
    try (Connection database = DriverManager.getConnection(MysqlServer.url(port))) {
      switch (arguments[0]) {
        case "execute" -> database.createStatement().execute(arguments[2]);
        case "dump" -> dump(database);
        case "records" -> records(database, Path.of(arguments[2]));
        default -> throw new IllegalArgumentException(arguments[0]);
      }
    }
  }

  private static void dump(Connection database) throws SQLException {
    for (List<Object> table : rows(database, "SHOW TABLES")) {
      String name = (String) table.get(0);
      System.out.println(rows(database, "SHOW CREATE TABLE " + name).get(0).get(1) + ";");
      for (List<Object> row : rows(database, "SELECT * FROM " + name)) {
        StringJoiner insert = new StringJoiner(", ", "INSERT INTO " + name + " VALUES (", ");");
        row.forEach(value -> insert.add(literal(value)));
        System.out.println(insert);
      }
    }
  }

  private static String literal(Object value) {
    if (value instanceof byte[] bytes) {
      return "X'" + HexFormat.of().formatHex(bytes) + "'";
    }
    return value == null || value instanceof Number
        ? String.valueOf(value)
        : "'" + value.toString().replace("'", "''") + "'";
  }

  private static void records(Connection database, Path directory) throws Exception {
    for (List<Object> row :
        rows(database, "SELECT path, value FROM primacy_record WHERE path LIKE '%/%'")) {
      String withoutNamespace = ((String) row.get(0)).split("/", 2)[1];
      Path file = directory.resolve(withoutNamespace);
      Files.createDirectories(file.getParent());
      Files.write(file, (byte[]) row.get(1));
    }
  }

  private static List<List<Object>> rows(Connection database, String query) throws SQLException {
    List<List<Object>> rows = new ArrayList<>();
    try (ResultSet found = database.createStatement().executeQuery(query)) {
      while (found.next()) {
        List<Object> row = new ArrayList<>();
        for (int column = 1; column <= found.getMetaData().getColumnCount(); column++) {
          boolean isBinary = found.getMetaData().getColumnTypeName(column).endsWith("BLOB");
          row.add(isBinary ? found.getBytes(column) : found.getObject(column));
        }
        rows.add(row);
      }
    }
    return rows;
  }
}
