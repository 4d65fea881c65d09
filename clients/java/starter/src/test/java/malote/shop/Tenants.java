package malote.shop;

import malote.Malote;
import malote.MessageInterceptor;
import org.springframework.context.annotation.Bean;

/** The manual's interceptor. */
class Tenants {
  static final ThreadLocal<String> TENANT = new ThreadLocal<>();

  @Bean
  MessageInterceptor tenants(Malote malote) {
    return (message, invocation) -> {
      TENANT.set(malote.received().recordHeaders().get("tenant-id"));
      try {
        invocation.proceed();
      } finally {
        TENANT.remove();
      }
    };
  }
}
