import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.Executors;

/** The notification service: stores a notice for each payment that has ended. */
public class Notification {
    private static final String INSERT =
        "INSERT INTO notifications SELECT event #>> '{data,id}', event ->> 'type' FROM CAST(? AS jsonb) AS event";

    static void store(String token, String event) throws SQLException {
        // closing without a commit rolls back; a busy service would take the connection from a pool
        try (Connection db = DriverManager.getConnection(System.getenv("JDBC_URL"))) {
            db.setAutoCommit(false);
            var begin = db.prepareStatement("SELECT malote.begin_handler(?)");
            begin.setString(1, token);
            var isNew = begin.executeQuery();
            if (isNew.next() && isNew.getBoolean(1)) {
                var insert = db.prepareStatement(INSERT);
                insert.setString(1, event);
                insert.executeUpdate();
                db.prepareStatement("SELECT malote.finish_handler()").execute();
                db.commit();
            }
        }
    }

    static void serve(HttpExchange exchange) throws IOException {
        int status = 200;
        try {
            if (exchange.getRequestMethod().equals("POST")) {
                String event = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                store(exchange.getRequestHeaders().getFirst("Malote-Attempt"), event);
            }
        } catch (SQLException error) {
            System.err.println(error.getMessage());
            exchange.getResponseHeaders().set("Malote-Error", error.getClass().getSimpleName());
            status = 500;
        }
        exchange.sendResponseHeaders(status, -1);
        exchange.close();
    }

    public static void main(String[] arguments) throws IOException {
        var server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(System.getenv("PORT"))), 128);
        server.createContext("/", Notification::serve);
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
    }
}
