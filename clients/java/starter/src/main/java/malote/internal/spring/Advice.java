package malote.internal.spring;

import static malote.internal.Failure.require;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/** A handler's proxy runs inside malote's transaction, so some advice would change what commits. */
final class Advice {
  private static final String RETRY = "the writes of its failed attempts would commit too. Remove that, because malote "
      + "retries a failed handler";
  /** By annotation. They are names, because the libraries are optional. */
  private static final Map<String, String> HARM = Map.of(
      "org.springframework.resilience.annotation.Retryable", RETRY,
      "org.springframework.retry.annotation.Retryable", RETRY,
      "io.github.resilience4j.retry.annotation.Retry", RETRY,
      "org.springframework.cache.annotation.Cacheable",
      "a cached result would skip its writes, even after they were rolled back. Cache a method that only reads");

  private Advice() {}

  /** Refuses such advice, unless its annotation is not enabled. */
  static void requireHarmless(String name, Object bean, Class<?> type, Method method) {
    if (!isAdvised(bean, type, method)) return;
    HARM.forEach((annotation, harm) -> {
      var isPresent = Stream.of(method, type)
          .anyMatch(place -> MergedAnnotations.from(place, SearchStrategy.TYPE_HIERARCHY).isPresent(annotation));
      require(!isPresent, "%s is @%s, so %s", name, annotation.substring(annotation.lastIndexOf('.') + 1), harm);
    });
  }

  private static boolean isAdvised(Object bean, Class<?> type, Method method) {
    return bean instanceof Advised proxy && Stream.of(proxy.getAdvisors())
        .filter(advisor -> !(advisor.getAdvice() instanceof TransactionInterceptor))
        .anyMatch(advisor -> !(advisor instanceof PointcutAdvisor own)
            || own.getPointcut().getMethodMatcher().matches(method, type));
  }
}
