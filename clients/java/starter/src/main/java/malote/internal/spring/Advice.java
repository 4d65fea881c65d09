package malote.internal.spring;

import static malote.internal.Failure.require;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/** A handler's proxy runs inside malote's transaction, so some advice would change what commits. */
final class Advice {
  /** They are names, because the libraries are optional. */
  private static final List<String> RETRIES = List.of("org.springframework.resilience.annotation.Retryable",
      "org.springframework.retry.annotation.Retryable", "io.github.resilience4j.retry.annotation.Retry");

  private Advice() {}

  static void requireHarmless(String name, Object bean, Class<?> type, Method method) {
    if (!(bean instanceof Advised proxy)) return;
    // the outermost first
    var advice =
        Stream.of(proxy.getAdvisors()).filter(it -> applies(it, type, method)).map(Advisor::getAdvice).toList();
    require(advice.stream().noneMatch(it -> caches(it, type, method)),
        "%s is @Cacheable, so a cached result would skip its "
            + "writes, even after they were rolled back. Cache a method that only reads",
        name);
    if (advice.stream().allMatch(TransactionInterceptor.class::isInstance)
        || rollsBackEachAttempt(advice.get(advice.size() - 1), type, method))
      return;
    for (var retry : RETRIES) {
      var isPresent = Stream.of(method, type)
          .anyMatch(place -> MergedAnnotations.from(place, SearchStrategy.TYPE_HIERARCHY).isPresent(retry));
      require(!isPresent,
          "%s is @%s, so the writes of its failed attempts would commit too. Remove that, because malote "
              + "retries a failed handler",
          name, retry.substring(retry.lastIndexOf('.') + 1));
    }
  }

  private static boolean applies(Advisor advisor, Class<?> type, Method method) {
    return !(advisor instanceof PointcutAdvisor own) || own.getPointcut().getMethodMatcher().matches(method, type);
  }

  private static boolean caches(Object advice, Class<?> type, Method method) {
    return advice instanceof CacheInterceptor cache && cache.getCacheOperationSource()
        .getCacheOperations(method, type).stream().anyMatch(CacheableOperation.class::isInstance);
  }

  /** A failed attempt then marks malote's transaction for rollback. */
  private static boolean rollsBackEachAttempt(Object innermost, Class<?> type, Method method) {
    if (!(innermost instanceof TransactionInterceptor transaction)) return false;
    var rules = transaction.getTransactionAttributeSource().getTransactionAttribute(method, type);
    return rules.rollbackOn(method.getExceptionTypes().length == 0 ? new RuntimeException() : new Exception());
  }
}
