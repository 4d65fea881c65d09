import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.HexFormat;
import java.util.List;

/** Publishes with JDBC. check.py describes the arguments. */
record Publish(String payload, String key, String headersJson, OffsetDateTime dueAt, byte[] binary, String binaryHeaders) {
    void withJdbc(Connection connection, String id) throws SQLException {
        try (var call = connection.prepareStatement(
                "SELECT malote.publish('order.placed.v1', ?, ?, id => ?, headers => ?::json, due_at => ?)")) {
            call.setString(1, payload);
            call.setString(2, key);
            call.setString(3, id);
            call.setString(4, headersJson);
            call.setObject(5, dueAt);
            call.execute();
        }
        try (var call = connection.prepareStatement("SELECT malote.publish('scan.v1', ?::bytea, headers => ?::json)")) {
            call.setBytes(1, binary);
            call.setString(2, binaryHeaders);
            call.execute();
        }
        System.out.println(id);
    }

    public static void main(String[] args) throws SQLException {
        var dueAt = OffsetDateTime.parse("2030-01-01T00:00Z");
        var event = new Publish(args[0], "o1", "{\"source\": \"shop\"}", dueAt, HexFormat.of().parseHex(args[1]), args[2]);
        var server = URI.create(System.getenv("DATABASE_URL"));
        var url = "jdbc:postgresql://%s:%d%s?user=%s&".formatted(
                server.getHost(), server.getPort(), server.getPath(), server.getRawUserInfo().replaceFirst(":", "&password="));
        for (var mode : List.of("preferQueryMode=extended", "preferQueryMode=simple", "stringtype=unspecified", "prepareThreshold=-1")) {
            try (var connection = DriverManager.getConnection(url + mode)) {
                event.withJdbc(connection, "JDBC " + mode);
            }
        }
    }
}
