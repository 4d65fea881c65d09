package conformance;

import java.net.URI;
import java.util.HashMap;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;

/** The application of clients/conformance/README.md. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class Main {
  public static void main(String[] arguments) {
    var isGenerated = arguments[0].equals("generated");
    var url = URI.create(System.getenv("DATABASE_URL"));
    var credentials = url.getUserInfo().split(":", 2);
    var properties = new HashMap<String, Object>();
    var pooler = "1".equals(System.getenv("CONFORMANCE_POOLER")) ? "&prepareThreshold=0" : "";
    properties.put("spring.application.name", isGenerated ? "generated" : "conformance");
    properties.put("spring.datasource.url", "jdbc:postgresql://%s:%d%s?%s%s".formatted(url.getHost(), url.getPort(),
        url.getPath(), url.getQuery(), pooler));
    properties.put("spring.datasource.username", credentials[0]);
    properties.put("spring.datasource.password", credentials.length > 1 ? credentials[1] : "");
    if (arguments[0].equals("boot3")) properties.put("spring.datasource.hikari.auto-commit", false);
    var entries = arguments[0].equals("jdbc") ? Entries.WithJdbc.class : Entries.WithJpa.class;
    var application = isGenerated ? new SpringApplication(Main.class, Generated.class, Versioned.class, Handles.class)
        : new SpringApplication(Main.class, Handlers.class, Steps.class, Steps.Tracing.class, PlainRoute.class,
            entries);
    application.setDefaultProperties(properties);
    System.out.println("listening on " + application.run().getEnvironment().getProperty("local.server.port"));
  }
}
