package malote.internal.service;

import java.math.BigInteger;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import malote.Pending;
import malote.Refuse;
import malote.Reply;
import malote.internal.Failure;
import malote.internal.payload.MessageType;
import malote.internal.service.Transactions.Call;
import org.springframework.dao.DataAccessException;
import tools.jackson.databind.JsonNode;

/** Runs a delivery's handler, and commits its result. */
public final class Dispatcher {
  private final Service service;
  private final Capacity capacity;

  public Dispatcher(Service service, Capacity capacity) {
    this.service = service;
    this.capacity = capacity;
  }

  /** Returns false if the message is handled already, or the request obsolete. */
  public boolean deliver(Delivery delivery) throws Exception {
    var handler = service.types().handler(delivery.metadata());
    if (handler == null)
      throw new Failure("NoHandler", "%s has no handler for %s", service.name(), delivery.metadata().type());
    Delivery.CURRENT.set(delivery);
    try {
      return service.traces().within(delivery, () -> intercept(delivery, handler));
    } finally {
      Delivery.CURRENT.remove();
    }
  }

  private boolean intercept(Delivery delivery, Handler handler) throws Exception {
    if (service.interceptors().isEmpty() || handler.input() == null) return deliver(delivery, handler);
    return Interception.run(service.interceptors(), handler.input().apply(delivery), () -> deliver(delivery, handler));
  }

  private boolean deliver(Delivery delivery, Handler handler) throws Exception {
    try {
      var work = handler.preparation().prepare(delivery);
      if (handler.kind() != Handler.Kind.SAGA_EFFECT) return attempt(delivery, handler, delivery.due(), work);
      var result = Transactions.callSagaEffect(work);
      // A success or a deferral cannot be rolled back, so it is recorded however late it is.
      var reply = result instanceof Pending ? result : handler.message().replies().success(result);
      if (attempt(delivery, handler, Delivery.never(), () -> reply)) return true;
      var late = lateCall(delivery.token(), handler.message().replies().done(), reply);
      capacity.run(Delivery.never(), () -> service.transactions().commit(late));
      return false;
    } catch (Exception error) {
      var refuse = Failures.cause(error, Refuse.class);
      if (refuse == null) throw error;
      return refuse(delivery, handler, refuse);
    }
  }

  private Call lateCall(String token, MessageType done, Object reply) {
    var topic = Service.orNull(done.topic());
    if (reply instanceof Pending(var reference)) {
      return new Call("malote.record_pending(?::text, ?::text, ?::text, ?::text)", token, reference, done.type(),
          topic);
    }
    return new Call("malote.reply_late(?::text, ?::text, ?::text, ?::text)", token, done.type(),
        service.json().writeStable(((Reply) reply).payload()).text(), topic);
  }

  /** The admission has rolled back with the handler's writes, so the token is still valid. */
  private boolean refuse(Delivery delivery, Handler handler, Refuse refuse) throws Exception {
    var replies = handler.message().replies();
    if (replies == null || !replies.areDerived()) {
      throw new Failure("InvalidRefusal", "Refuse needs a saga's step, or a command with derived replies; "
          + "return the refusal of another command, and throw Reject for an event");
    }
    try {
      return attempt(delivery, handler, delivery.due(), () -> replies.refusal(refuse.getMessage()));
    } catch (DataAccessException error) {
      // an earlier attempt of the effect may still succeed
      throw "55006".equals(Failures.sqlState(error)) ? new Postponement("RefusalWithheld", 10) : error;
    }
  }

  private boolean attempt(Delivery delivery, Handler handler, long due, Callable<?> work) throws Exception {
    return capacity.run(due, () -> service.transactions().handle(handler.transaction(), delivery.token(),
        () -> record(handler.message(), delivery.data(), work.call())));
  }

  /** Publishes the result of an event's handler, or returns the call that answers a command. */
  private Call record(MessageType message, JsonNode data, Object result) {
    var replies = message.replies();
    if (replies == null) {
      if (result != null) service.publish(result);
      return null;
    }
    if (result instanceof Pending pending) return replyLater(message, data, pending);
    var reply = result instanceof Reply derived ? derived
        : replies.areDerived() ? replies.success(result) : result == null ? null : MessageType.asReply(result);
    var type = reply == null || replies.refused() == null || reply.type().equals(replies.done().type()) ? replies.done()
        : replies.refused();
    if (reply == null || !reply.type().equals(type.type())) {
      throw new Failure("InvalidReply", "the handler of %s must return one of that command's replies, or Pending",
          message.type());
    }
    var payload = service.json().writeStable(reply.payload());
    return new Call("malote.reply(?::text, ?::text, ?::text, ?::text)", reply.type(), payload.text(),
        Service.keyOf(type, payload), Service.orNull(reply.topic()));
  }

  /** The database then refuses a reply whose key field differs from the command's. */
  private Call replyLater(MessageType command, JsonNode data, Pending pending) {
    var keys = new TreeMap<String, Object>();
    var key = data.path(command.key());
    for (var reply : new MessageType[]{command.replies().done(), command.replies().refused()}) {
      if (reply == null || !key.isValueNode() || key.isNull() || !reply.key().equals(command.key())) continue;
      // one type may have a number where the other has a string
      var isNumber = service.json().fields(reply.body()).get(reply.key()).shape().kind().equals("integer");
      var value = isNumber && key.asString().matches("-?[0-9]{1,40}") ? new BigInteger(key.asString()) : key.asString();
      keys.put(reply.type(), Map.of(reply.key(), value));
    }
    if (keys.isEmpty() || !service.transactions().hasFunction("reply_later_checked")) {
      return new Call("malote.reply_later(?::text)", pending.reference());
    }
    return new Call("malote.reply_later_checked(?::text, ?::text)", pending.reference(), service.json().text(keys));
  }
}
