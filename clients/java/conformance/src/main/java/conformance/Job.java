package conformance;

import java.util.List;
import java.util.Optional;
import malote.Bytes;
import malote.Command;
import malote.Message;

/** The suite's payloads. Each type needs a class of its own. */
interface Job {
  String id();

  String key();

  long number();

  List<String> steps();

  record Plain(String id, String key, long number, List<String> steps) implements Job {}

  record State(String id, String key, long number) {}

  @Message(type = "job.event.v1", topic = "jobs", key = "key")
  record Event(String id, String key, long number, List<String> steps) implements Job {}

  @Message(type = "job.batch.v1", topic = "batches", key = "key")
  record Batch(String id, String key, long number, List<String> steps) implements Job {}

  @Message(type = "job.effect.v1", topic = "jobs", key = "key")
  record Effect(String id, String key, long number, List<String> steps) implements Job {}

  @Message(type = "job.bytes.v1", topic = "batches")
  record Opaque(Bytes bytes) {}

  @Message(type = "job.blob.v1", topic = "results")
  record Blob(Bytes bytes) {}

  @Message(type = "job.empty.v1", topic = "jobs")
  record Empty(Optional<String> note) {}

  @Command(type = "job.command.v1", topic = "commands", key = "key", done = Accepted.class, refused = Refused.class)
  record Do(String id, String key, long number, List<String> steps) implements Job {}

  @Command(type = "job.undo.v1", topic = "commands", key = "key", done = Accepted.class, refused = Refused.class)
  record Undo(String id, String key, long number, List<String> steps) implements Job {}

  @Command(type = "job.call.v1", topic = "commands", key = "key", done = Accepted.class, refused = Refused.class)
  record Call(String id, String key, long number, List<String> steps) implements Job {}

  @Message(type = "job.accepted.v1", topic = "replies", key = "key")
  record Accepted(String id, String key, long number) {}

  @Message(type = "job.refused.v1", topic = "replies", key = "key")
  record Refused(String id, String key, long number) {}

  @Message(type = "job.done.v1", topic = "results", key = "key")
  record Done(String id, String key, long number) {}

  @Message(type = "job.due.v1", topic = "results", key = "key")
  record Due(String id, String key, long number) {}

  @Message(type = "job.signal.v1", key = "key")
  record Signal(String id, String key, long number) {}

  @Message(type = "job.undeclared.v1", topic = "results", key = "key")
  record Undeclared(String id, String key, long number) {}
}
