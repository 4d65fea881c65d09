package malote.internal.delivery;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Serves the endpoint on a port of its own, so that no filter, context path or web server concerns it. */
public final class Listener {
  private static final int BACKLOG = 128;

  private final HttpServer server;

  /** With {@code keepsAlive}, its thread keeps an application without a web server running. */
  public Listener(InetSocketAddress address, Endpoint endpoint, Executor threads, boolean keepsAlive)
      throws IOException {
    server = HttpServer.create(address, BACKLOG);
    server.createContext("/", exchange -> serve(endpoint, exchange));
    server.setExecutor(threads);
    // the server's thread is a daemon if the thread that starts it is one
    CompletableFuture.runAsync(server::start, start -> {
      var thread = new Thread(start, "malote-listener");
      thread.setDaemon(!keepsAlive);
      thread.start();
    }).join();
  }

  public int port() { return server.getAddress().getPort(); }

  public void stop() { server.stop(0); }

  private static void serve(Endpoint endpoint, HttpExchange exchange) throws IOException {
    try (exchange) {
      var body = Endpoint.readBody(exchange.getRequestBody());
      var response = endpoint.respond(exchange.getRequestMethod(), exchange.getRequestHeaders()::getFirst, body);
      response.headers().forEach(exchange.getResponseHeaders()::set);
      exchange.sendResponseHeaders(response.status(), response.body().length == 0 ? -1 : response.body().length);
      if (response.body().length > 0) exchange.getResponseBody().write(response.body());
    }
  }
}
