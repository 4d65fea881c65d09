package malote;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a record or data class as an event, a reply or a signal. Its fields are required, unless they are boxed,
 * {@code Optional} or nullable, or have a default in Kotlin. For an event whose payload is not JSON, see {@link Bytes}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Message {
  /** The type's name, such as {@code order.placed.v1}. */
  String type();

  /** By default, the topic that other services declare for the type, or else the type. */
  String topic() default "";

  /**
   * The JSON name of the field that orders events. Only a type that is never published, or has {@link Bytes}, omits it.
   */
  String key() default "";

  /** What the key stands for, such as {@code order}. It acknowledges the advice of {@code malote check}. */
  String keyedBy() default "";
}
