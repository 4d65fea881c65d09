package malote.internal.spring;

import static malote.internal.Failure.require;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import malote.Bytes;
import malote.EffectHandler;
import malote.Emits;
import malote.Message;
import malote.MessageHandler;
import malote.Reject;
import malote.Saga;
import malote.internal.Members;
import malote.internal.payload.MessageType;
import malote.internal.payload.Shape.Mismatch;
import malote.internal.saga.DiscardedValues;
import malote.internal.service.Delivery;
import malote.internal.service.Handler;
import malote.internal.service.Service;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.event.EventListener;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/** Finds the sagas, published types and handlers of all beans, also of lazy ones. It scans a class, and calls its proxy. */
record Scanner(Service service, Object ownManager, ConfigurableListableBeanFactory beans) {
  private static final List<Integer> JOINING = List.of(TransactionDefinition.PROPAGATION_REQUIRED,
      TransactionDefinition.PROPAGATION_SUPPORTS, TransactionDefinition.PROPAGATION_MANDATORY);

  /** The message whose handler runs on this thread. */
  static final ThreadLocal<Object> HANDLED = new ThreadLocal<>();

  void scan() {
    beans.getBeansOfType(Saga.class);
    for (var name : beans.getBeanNamesForType(Object.class)) {
      var target = ScopedProxyUtils.isScopedTarget(name) ? null : AutoProxyUtils.determineTargetClass(beans, name);
      // the methods of Spring's own beans may refer to absent classes
      if (target == null || target.getName().startsWith("org.springframework.")
          && !AnnotatedElementUtils.hasAnnotation(target, Component.class))
        continue;
      var type = ClassUtils.getUserClass(target);
      AnnotatedElementUtils.findMergedRepeatableAnnotations(type, Emits.class).forEach(this::declare);
      methodsOf(type).forEach(method -> subscribe(beans.getBean(name), type, method));
    }
  }

  private static List<Method> methodsOf(Class<?> type) {
    return List.copyOf(MethodIntrospector.selectMethods(type,
        (ReflectionUtils.MethodFilter) method -> AnnotatedElementUtils.hasAnnotation(method, MessageHandler.class)
            || AnnotatedElementUtils.hasAnnotation(method, EffectHandler.class)));
  }

  private void declare(Emits emits) {
    require(emits.within().isEmpty() == (emits.mustLeadTo().length == 0),
        "in @Emits, mustLeadTo and within need each other");
    var outcomes = Stream.of(emits.mustLeadTo()).map(it -> MessageType.of(it).type()).toList();
    for (var event : emits.value()) {
      service.types().emitEvent(event).putAll(Members.of("terminal", emits.terminal(), "must_lead_to",
          Members.of("types", outcomes, "within", emits.within())));
    }
  }

  private void subscribe(Object bean, Class<?> type, Method method) {
    var plain = AnnotatedElementUtils.findMergedAnnotation(method, MessageHandler.class);
    var effect = AnnotatedElementUtils.findMergedAnnotation(method, EffectHandler.class);
    var name = type.getName() + "." + method.getName();
    require(plain == null || effect == null, "%s is either a @MessageHandler or an @EffectHandler", name);
    require(!AnnotatedElementUtils.hasAnnotation(method, EventListener.class),
        "%s is also an event listener, so it would run twice; remove that annotation", name);
    requireOwnThread(name, type, method);
    if (effect == null) Advice.requireHarmless(name, bean, type, method);
    require(effect == null ? method.getParameterCount() == 1
        : method.getParameterCount() == 2 && method.getParameterTypes()[1] == String.class,
        "%s must take one message%s; Malote.received() has its attributes", name,
        effect == null ? "" : " and a String for its idempotency key");
    var message = MessageType.ofEither(ResolvableType.forMethodParameter(method, 0, type).toClass());
    var events = new ArrayList<>(List.of(effect == null ? plain.emits() : effect.emits()));
    if (message.replies() == null) events.addAll(returnedEvents(name, method, effect != null));
    var emitted =
        new TreeSet<Object>(events.stream().map(event -> service.types().emitEvent(event).get("type")).toList());
    var options = message.replies() != null ? Map.<String, Object>of()
        : effect == null
            ? Members.of("emits", emitted, "cannot_fail", plain.cannotFail(), "start", plain.start(), "projection",
                plain.projection())
            : Members.of("emits", emitted, "cannot_fail", effect.cannotFail(), "start", effect.start());
    require(!AopUtils.isAopProxy(bean) || (method.getModifiers() & (Modifier.PRIVATE | Modifier.FINAL)) == 0,
        "%s is private or final, so its proxy would call it without the bean's fields", name);
    var invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
    ReflectionUtils.makeAccessible(invocable);
    Handler.Preparation preparation = delivery -> {
      var payload = read(delivery, message);
      if (effect == null) return () -> invoke(bean, invocable, payload);
      var result = invoke(bean, invocable, payload, delivery.key());
      if (result instanceof Callable<?> recording) return () -> withoutUnit(recording.call());
      return result instanceof Runnable recording ? Executors.callable(recording) : () -> result;
    };
    var kind = effect == null ? Handler.Kind.TRANSACTIONAL : Handler.Kind.EFFECT;
    var transaction = transactionOf(name, type, method, effect != null);
    service.types().subscribe(new Handler(message, kind, transaction, delivery -> read(delivery, message), preparation),
        options);
  }

  /** The transaction of another thread would commit apart from the inbox row. */
  private static void requireOwnThread(String name, Class<?> type, Method method) {
    var result = method.getReturnType();
    var isAsync = AnnotatedElementUtils.hasAnnotation(method, Async.class)
        || AnnotatedElementUtils.hasAnnotation(type, Async.class)
        || KotlinDetector.isSuspendingFunction(method) || DiscardedValues.isAsynchronous(result);
    require(!isAsync,
        "%s would run outside its transaction; a handler cannot be @Async, suspend, or return a future or a stream",
        name);
  }

  private static List<Class<?>> returnedEvents(String name, Method method, boolean isEffect) {
    var result = method.getReturnType();
    if (result == void.class || result == Object.class
        || isEffect && (result == Runnable.class || result == Callable.class))
      return List.of();
    var events = result.isSealed() ? List.<Class<?>>of(result.getPermittedSubclasses()) : List.<Class<?>>of(result);
    require(events.stream().allMatch(it -> it.isAnnotationPresent(Message.class)),
        "%s returns %s, which would be lost; return nothing, a @Message, or a sealed interface of them", name,
        result.getName());
    return events;
  }

  /** Spring would ignore the isolation level and the timeout of a method that joins a transaction. */
  private TransactionDefinition transactionOf(String name, Class<?> type, Method method, boolean isEffect) {
    var declared = new AnnotationTransactionAttributeSource(false).getTransactionAttribute(method, type);
    if (declared == null) return null;
    var propagation = declared.getPropagationBehavior();
    if (isEffect) {
      require(
          propagation == TransactionDefinition.PROPAGATION_NOT_SUPPORTED
              || propagation == TransactionDefinition.PROPAGATION_NEVER,
          "%s is @Transactional, so a retry would repeat its writes; remove that, and return a Runnable that writes",
          name);
      return null;
    }
    require(JOINING.contains(propagation), "%s would leave the transaction of its message; remove its propagation",
        name);
    var manager = StringUtils.hasText(declared.getQualifier())
        ? BeanFactoryAnnotationUtils.qualifiedBeanOfType(beans, TransactionManager.class, declared.getQualifier())
        : beans.getBeanProvider(TransactionManager.class).getIfUnique();
    require(manager == null || manager == ownManager,
        "%s uses another transaction manager than malote; see malote.transaction-manager", name);
    var definition = new DefaultTransactionDefinition();
    definition.setIsolationLevel(declared.getIsolationLevel());
    definition.setTimeout(declared.getTimeout());
    return definition;
  }

  private Object read(Delivery delivery, MessageType message) {
    if (message.bytes() != null) {
      if (delivery.bytes() == null)
        throw new Reject("the sidecar did not send the payload as bytes; update its declaration file");
      var attributes = delivery.metadata().attributes();
      return message.bytes().wrap(new Bytes(attributes.getOrDefault("partitionkey", ""), delivery.bytes(),
          attributes.getOrDefault("datacontenttype", "application/json")));
    }
    if (delivery.data().isMissingNode())
      throw new Reject(
          "the payload is not JSON; to receive its bytes, give the message malote.Bytes as its only field");
    try {
      return service.json().read(delivery.data(), message.body());
    } catch (Mismatch mismatch) {
      throw new Reject("invalid payload: " + mismatch.getMessage());
    }
  }

  private static Object invoke(Object bean, Method method, Object... arguments) throws Exception {
    HANDLED.set(arguments[0]);
    try {
      return withoutUnit(method.invoke(bean, arguments));
    } catch (InvocationTargetException wrapper) {
      ReflectionUtils.rethrowException(wrapper.getCause());
      throw wrapper;
    } finally {
      HANDLED.remove();
    }
  }

  private static Object withoutUnit(Object result) {
    return result != null && result.getClass().getName().equals("kotlin.Unit") ? null : result;
  }
}
