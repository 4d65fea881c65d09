//! Every kind of finding and incident. `tests/findings.rs` generates `docs/reference/findings.md` from these entries.

use super::Severity::{self, Critical, Info, Unknown, Warning};

/// What holds for all findings of a kind.
#[derive(Clone, Copy, Debug)]
pub struct Entry {
    /// Its name in the store, JSON and metrics.
    pub name: &'static str,
    /// Its severity under the default limits.
    pub severity: Severity,
    /// When it is reported: the doc comment of its kind.
    pub cause: &'static str,
    /// What is printed with it, unless its rule knows more. May be empty.
    pub advice: &'static str,
    /// What the reference adds to the advice, in Markdown. May be empty.
    pub remedy: &'static str,
}

macro_rules! catalogue {
    ($(#[$doc:meta])* $type:ident: $(
        $(#[doc = $cause:literal])+
        $kind:ident = $name:literal, $severity:ident $(, advice: $advice:literal)? $(, remedy: $remedy:literal)?;
    )+) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum $type {
            $($(#[doc = $cause])+ $kind,)+
        }

        impl $type {
            /// All kinds.
            pub const ALL: &[Self] = &[$(Self::$kind),+];
            const ENTRIES: &[Entry] = &[$(Entry {
                name: $name,
                severity: $severity,
                cause: concat!($($cause),+),
                advice: concat!($($advice)?),
                remedy: concat!($($remedy)?),
            }),+];

            /// Returns the kind with this name. A later release may store others.
            pub fn parse(name: &str) -> Option<Self> {
                Self::ALL.iter().copied().find(|kind| kind.as_str() == name)
            }

            /// Its entry in the catalogue.
            pub const fn entry(self) -> &'static Entry {
                &Self::ENTRIES[self as usize]
            }

            /// Its name in the store, JSON and metrics.
            pub const fn as_str(self) -> &'static str {
                self.entry().name
            }
        }
    };
}

catalogue! {
    /// The kind of a finding. Causes sort before their effects.
    Kind:

    /// The broker has not responded within 5 seconds.
    BrokerUnreachable = "broker_unreachable", Critical,
        advice: "Events stay in the outboxes until it is back. Consumer backlogs are unknown.",
        remedy: "Repair the transport or the network.";
    /// The service is held back, because another database uses its identity.
    IdentityConflict = "identity_conflict", Critical,
        advice: "After an overlap of 15 s, it does not start even if the other database's processes stop. To replace \
                 that database, run `malote identity takeover` on this one. To keep both, use another transport, or \
                 another service name and, for a copy, `malote identity detach`.",
        remedy: "See [copies of a database](../operating/recovery.md#copies-of-a-database).";
    /// A new consumer name handles the types of a stopped consumer of its database, and is held back.
    ConsumerChoice = "consumer_choice", Critical,
        remedy: "[Continue that consumer, or start a new one](../operating/consumers.md#rename-a-consumer).";
    /// The outbox's positions are behind the relay's cursor, so the relay publishes nothing.
    OutboxStopped = "outbox_stopped", Critical,
        advice: "This follows a restore or a move of the database. Reset the relay to publish again.";
    /// An incident is open.
    Incident = "incident", Critical, remedy: "Follow the remedy of [its kind](#incidents).";
    /// The last verification found that events did not reach a consumer.
    MissingEvents = "missing_events", Warning,
        advice: "Verify, run the printed replay, and verify again to clear this finding.";
    /// The PostgreSQL log is closed, and takes no records.
    LogClosed = "log_closed", Warning,
        advice: "Events wait in the outboxes. Finish the move to another transport, or reopen the log.";
    /// A check of `malote doctor` has failed, or the database's disk is full.
    DoctorFault = "doctor_fault", Warning, advice: "Fix it, and repeat the check to clear this finding.";
    /// A type is published on a topic that its consumer does not read. Only a warning for a pattern, or if both topics
    /// may be intended.
    MisroutedEvent = "misrouted_event", Critical,
        remedy: "Subscribe on that topic, or [correct the publisher and replay the \
                 events](../operating/releases.md#routing-mistakes).";
    /// `consumes` or `answers` has a type that the sidecar's `types` or `commands` omit, or the application has a handler
    /// that its declaration lacks. Only a warning until such an event occurs.
    UndeliveredType = "undelivered_type", Critical,
        remedy: "Correct the sidecar's settings or [the declaration](../checking.md#when-the-application-differs), then \
                 replay what was skipped.";
    /// A saga can send a command that no service answers, or whose reply it does not await. Its severity is `unknown` if no
    /// participant is known.
    UnansweredCommand = "unanswered_command", Critical,
        remedy: "[Restore the command's handler](../operating/releases.md#restore-a-commands-handler).";
    /// Two services answer the same command of a saga, so each command is executed twice.
    DuplicateParticipant = "duplicate_participant", Critical,
        advice: "Pause the new participant, and follow \"Move a command to another service\" in the manual. Then verify.";
    /// The keys in a Kafka topic fit no partitioner that malote knows, contradict the one that is set for all topics, or are not
    /// text. So the relay publishes nothing to that topic.
    PartitionerUnknown = "partitioner_unknown", Critical,
        advice: "Its events wait in the outbox, because they could overtake the earlier records of their keys, or have keys \
                 that other consumers cannot read.",
        remedy: "Correct `partitioner`, or [set `partitioner.TOPIC`](../operating/deployment.md#kafka-partitioners), as the \
                 finding says. Then restart the relay.";
    /// An event has been unpublished for over a minute.
    OutboxLag = "outbox_lag", Critical,
        remedy: "Check that a relay runs and reaches the transport. Its log names any error.";
    /// A scheduled message is over a minute late.
    ScheduledLate = "scheduled_late", Critical, advice: "Check that the service runs and is ready.";
    /// A handler fails for nearly all keys, so its circuit breaker has suspended its messages. Only a warning in the first
    /// minute.
    CircuitBreaker = "circuit_breaker", Critical,
        advice: "Fix the cause. The messages use no attempts, and resume in order once a probe succeeds.";
    /// Messages have failed permanently, and need a decision.
    DeadLetters = "dead_letters", Critical,
        remedy: "[Redrive or discard them](../operating/repairs.md#redrive-dead-letters). \
                 <br>The error *nothing proves that this database has written this* marks a saga's message that [may \
                 be forged](../trust.md#what-a-publisher-can-forge). After a restore, a genuine cancellation may get \
                 this error too. The saga then waits before its pivot until you discard or redrive the dead letter. \
                 <br>When a deadline passes, malote sends the saga a message. If you discard a forged copy of that \
                 message, the real message, which has the same ID, never takes effect. If the saga is still waiting \
                 after its deadline, [act on it yourself](../operating/sagas.md#choose-an-action).";
    /// Sagas cannot continue without a decision.
    StuckSagas = "stuck_sagas", Critical, remedy: "[Choose an action](../operating/sagas.md#stuck-sagas) for each.";
    /// Messages wait for sagas that do not exist.
    UnknownSagas = "unknown_sagas", Critical,
        advice: "A restore has probably lost these sagas, but not their effects in other services. Start them again \
                 with the same state, or reconcile them and erase the messages.",
        remedy: "See [a reply without a saga](../operating/sagas.md#a-reply-without-a-saga).";
    /// Flows have had no outcome within the time of their `must_lead_to`.
    StuckFlows = "stuck_flows", Critical, remedy: "Run `malote show KEY` to see where each has stopped.";
    /// A reconciliation rule has found keys on which two services disagree.
    DataDiffers = "data_differs", Critical,
        advice: "Repair the data and run the rule again, or accept each difference.";
    /// A reconciliation rule has had no complete run within its `max_age`.
    RuleOverdue = "rule_overdue", Critical,
        advice: "Differences may go unnoticed. Check the console or job that runs it.";
    /// A consumer may not read one of its topics, the topic was deleted, or it is missing and the consumer may not create it.
    TopicUnreadable = "topic_unreadable", Critical,
        advice: "Grant the right, or create the topic. The consumer then continues without a restart.";
    /// A service's database could not be read.
    DatabaseUnreadable = "database_unreadable", Unknown,
        remedy: "Run `malote doctor`, and repair the database or the network.";
    /// A part of a service's state, such as one table, could not be read.
    Unreadable = "unreadable", Unknown, remedy: "Fix the error that the finding names, such as a missing privilege.";
    /// The service is not running: its relay's lease has expired or, if it has no relay, its heartbeat (sent every minute)
    /// has been missing for two minutes.
    ServiceDown = "service_down", Warning,
        advice: "Its processes have stopped, are frozen, or cannot write to this database.",
        remedy: "Start the service, or [retire its consumer](../operating/consumers.md#retire-a-consumer).";
    /// The service is held back by its identity check, and may still start by itself.
    IdentityPending = "identity_pending", Warning,
        remedy: "Wait about 15 seconds. [The check for copies](../operating/recovery.md#copies-of-a-database) delays a \
                 start after a failover or a crash, and while the old processes of a move still run.";
    /// Another database waits for this one's identity.
    IdentityContested = "identity_contested", Warning,
        advice: "Stop its processes, or give them another transport. To move to that database, run `malote identity \
                 takeover` on it.";
    /// Services use different transports, or another one than the command does.
    DifferentTransports = "different_transports", Warning,
        advice: "Events do not cross transports. Give all services the same one, then verify.";
    /// No process publishes the service's events.
    NoRelay = "no_relay", Warning, advice: "Start the service with its `malote sidecar`, if it has one; or start `malote relay run`.";
    /// A background task of a running process keeps failing.
    TaskFailing = "task_failing", Warning, advice: "Fix the cause. The task recovers without a restart.";
    /// A sidecar's application answers 429 or 503 with `Retry-After`.
    Overloaded = "overloaded", Warning,
        advice: "Deliveries resume when it accepts requests. Add capacity, or throttle with `malote consumer limit`.";
    /// The relay of an existing table cannot see some rows.
    RelayWarning = "relay_warning", Warning,
        remedy: "Fix what the finding names, such as rows without an ID, or rows that are deleted as they are written.";
    /// A Kafka topic had keys in other partitions than those to which the relay sends them, keys that are not text, or mostly
    /// records without a key.
    PartitionerDiffers = "partitioner_differs", Warning,
        advice: "Events can overtake another producer's records of the same key. If no other producer writes the \
                 service's keys, choose the partitioner that is in use.",
        remedy: "[Set `partitioner.TOPIC` or `partitions.TOPIC`](../operating/deployment.md#kafka-partitioners), as the finding \
                 says. It ends when the relay next publishes to the topic.";
    /// The last contract check rejected stored messages.
    ContractViolation = "contract_violation", Warning,
        advice: "Do not deploy the checked release until `malote check --store` passes.";
    /// A subscription matches none of the events that it was probably meant for.
    UnmatchedSubscription = "unmatched_subscription", Warning,
        remedy: "[Correct the subscription or its publisher](../operating/releases.md#routing-mistakes), then replay what \
                 was skipped.";
    /// A published type, or its topic, is missing from `emits`.
    UndeclaredEvent = "undeclared_event", Warning,
        remedy: "Declare it or stop publishing it, then restart the service.";
    /// A sidecar has logged a warning about its settings, or its application differs from its declaration file.
    SettingsWarning = "settings_warning", Warning,
        remedy: "Correct the settings or the declaration, then restart the sidecar.";
    /// An operator has paused a consumer. Its backlog and late deadlines are not reported separately.
    Paused = "paused", Warning, remedy: "Run `malote resume NAME` after the repair.";
    /// An operator has paused a type.
    TypePaused = "type_paused", Warning,
        remedy: "[Resume it](../operating/consumers.md#pause-or-throttle-a-type) after the repair.";
    /// An operator has throttled a type.
    TypeThrottled = "type_throttled", Warning,
        remedy: "[Remove the limit](../operating/consumers.md#pause-or-throttle-a-type), or move it into the service's settings.";
    /// No member of the consumer group reads a partition.
    UnownedPartitions = "unowned_partitions", Warning,
        advice: "This is normal during a rebalance. If it lasts, check the service's /ready and its log.";
    /// A producer's open Kafka transaction has kept a consumer from reading a partition for over a minute.
    PartitionBlocked = "partition_blocked", Warning,
        advice: "The consumer continues when that producer commits or aborts, or when its transaction.timeout.ms has \
                 passed. Kafka's kafka-transactions.sh lists the producers of a partition.";
    /// A message has waited on the transport for over 20 seconds.
    Backlog = "backlog", Warning,
        advice: "The consumer is slow or cannot commit, for example because its database is full, locked or read-only, \
                 or a sidecar's application is down. The service's /ready and its log name the error. If there is \
                 none, look for slow handlers or add processes.";
    /// Messages wait for a retry. A failing function of a saga has a finding of its own, with its step and its error.
    Parked = "parked", Warning,
        remedy: "Fix the cause, then wait or [retry them](../operating/repairs.md#retry-parked-messages).";
    /// Messages wait for a process with a handler for their type. Critical for a saga's command after 15 seconds, or if
    /// another service answers it now. Also critical if sagas need an end function that no running release has.
    NoHandler = "no_handler", Warning,
        remedy: "Start a release that has the handler, or [give the type up](../operating/releases.md#missing-handlers).";
    /// Most recent sagas of a definition are compensated, because a command fails or gets no reply.
    FailingSagas = "failing_sagas", Warning,
        advice: "The failed step of the latest one shows the cause. Fix the participant, or roll its release back.";
    /// No process has the code of a saga version that has unfinished instances.
    NoSagaCode = "no_saga_code", Warning, advice: "Start a release that has this version.";
    /// Operators' actions on sagas are not executed yet.
    PendingActions = "pending_actions", Warning, advice: "Check that a process with the saga's code runs.";
    /// Deferred replies have been pending for a week.
    PendingReplies = "pending_replies", Warning,
        advice: "Check for a lost webhook, and send each reply with `send_reply`.";
    /// The last run of a reconciliation rule could not decide every key.
    RuleUndecided = "rule_undecided", Warning,
        advice: "Differences may go unnoticed. Run the rule to see what is in flight or unreadable.";
    /// The PostgreSQL log keeps expired records.
    RetentionBlocked = "retention_blocked", Warning,
        remedy: "Start or retire the consumer that the finding names. If it names none, check that a service runs, and \
                 that its role may `DELETE` in the log.";
    /// A transaction has been open for over a minute.
    OldTransaction = "old_transaction", Warning, advice: "Old rows cannot be removed until it ends.",
        remedy: "End it if it is abandoned.";
    /// SQLite's write-ahead log exceeds 256 MiB.
    LargeWal = "large_wal", Warning, advice: "Look for a reader that keeps a transaction open.";
    /// The tables are newer than this program, or a later release has stored an unknown kind of finding.
    NewerTables = "newer_tables", Warning, advice: "Upgrade the malote command.";
    /// A consumer gets two types of one publisher in any order, because they have different topics.
    UnorderedTypes = "unordered_types", Info,
        remedy: "If their order matters, [give them one topic](../event-order.md).";
    /// A check is impossible in this setup, such as that of the broker without a transport.
    NotChecked = "not_checked", Info, remedy: "Supply what the finding names, if you need that check.";
}

catalogue! {
    /// The kind of an incident: a finding that lasts until an operator resolves it. Sorted by name.
    IncidentKind:

    /// The consumer's database is behind its group, after an asynchronous failover or a restore. The consumer handles the
    /// difference again.
    ConsumerRewound = "consumer-rewound", Critical,
        advice: "Events may be missing. Verify, replay what is missing, then resolve the incident.",
        remedy: "With [sagas](../operating/recovery.md#sagas-after-a-restore), also look for the following errors. For \
                 a dead letter, compare `malote saga show ID` with the participants' data, correct the data, and \
                 discard it. \
                 <br>*Answers a request that the saga never sent*: the saga took another path, because an operator's \
                 action was lost, or a cancellation or deadline was in time in only one run. \
                 <br>*Contradicts the outcome that the saga has recorded*: a restored participant decided differently, \
                 for example because competing commands arrived in another order. \
                 <br>*Its compensation was handled first*: a replayed command arrived after its compensation, so the \
                 restored participant has executed neither as before. Only a replay with `--consumer` reports this. \
                 <br>*First sent with other content*: the saga built the command differently, for example from the \
                 current time. If it is stuck, skip the step with the first reply. A cancellation still compensates \
                 it, even if the order was paid. \
                 <br>*Nothing proves that this database has written this*: the message is not signed with the restored \
                 [saga key](../trust.md#what-a-publisher-can-forge). Redrive it if it is genuine. \
                 <br>*Fired before a restore*: this parked timer waits for a participant's reply. If you had skipped \
                 that step, skip it again. \
                 <br>*May not compensate before it has caught up*: the saga had come further before the restore. It \
                 continues when its participants answer, or when you repeat a lost skip. \
                 <br>Deferred replies that a restored participant sent outside a handler are pending again, so have \
                 the provider repeat its webhooks. \
                 <br>The following three cases cause no error. \
                 <br>A handler that runs again may emit different events than it did the first time. Other services \
                 skip a new event that has the same type and message key as one from the first run. They handle a new \
                 event of another type. \
                 <br>A batch handler may publish events itself, instead of returning them. Those events get new IDs \
                 when the handler runs again, so other services handle them twice. \
                 <br>A service may answer a command for a second time, with a reply of the same type but a different \
                 payload.";
    /// A program has changed the key or value of malote's records, and kept their headers, as Kafka Streams does by default. The
    /// consumer takes each for the original event.
    CopiedHeaders = "copied-headers", Warning,
        advice: "If one input had several outputs, all but the first were skipped as duplicates. Give the topic a format other than \
                 cloudevents, check the effects of its records, then resolve the incident.",
        remedy: "See [copied headers](../foreign-records.md#copied-headers).";
    /// A release has moved a handler to another topic, and one of the two topics has a format. The same event on both topics may
    /// then not be recognised.
    HandlerMoved = "handler-moved", Critical,
        advice: "If one of the topics has copies of the other's events, as behind a mirror, events may have taken effect twice or \
                 not at all. A topic that was not consumed before is read from its oldest record. Check the effects, then resolve \
                 the incident.",
        remedy: "See [move a handler](../foreign-records.md#move-a-handler).";
    /// A consumer has taken over a group whose offsets have another program's metadata, and records follow those offsets.
    OffsetMetadata = "offset-metadata", Warning,
        advice: "Confluent's Parallel Consumer notes there which later records it has finished. Those are handled again, unless the \
                 handlers check its table of handled IDs. That of Kafka Streams and franz-go names no records. Resolve the incident.",
        remedy: "See [taking over a service](../takeover.md#limits).";
    /// A service has taken over a consumer group that has a backlog on a topic which nobody consumes any more, such as a repartition
    /// topic of Kafka Streams.
    BacklogAbandoned = "backlog-abandoned", Critical,
        advice: "The previous consumer has not handled these records, and this service does not read them. Go back and let the \
                 previous consumer finish the topic, or consume it. If it has a group of its own, first copy its offsets to this \
                 service's group. If the records are not needed, resolve the incident.",
        remedy: "See [taking over a service](../takeover.md#replace-the-service).";
    /// A service has replaced a Kafka Streams application that read several of its topics in the order of their timestamps.
    TopicsUnmerged = "topics-unmerged", Critical,
        advice: "malote does not order the records of different topics, so in a backlog a payment may precede its order. Check that each \
                 handler fails, and is retried, while a record that it needs is missing. That is not enough for a join with a table \
                 whose values change, which would use a newer or older value: unless that is acceptable, go back. Then resolve the \
                 incident.",
        remedy: "See [taking over a service](../takeover.md#prepare).";
    /// While a topic with a format was failing or silent, the relay went on with the service's other topics that have formats.
    TopicsReordered = "topics-reordered", Warning,
        advice: "Events of one key may have reached those topics in another order than they were published in. If the topics share \
                 keys and a consumer joins them, check its results for that time. Then resolve the incident.",
        remedy: "See [the limits of a takeover](../takeover.md#limits).";
    /// On a topic with `record_time`, a record's timestamp was more than a second behind that of an earlier record of its partition.
    LateRecords = "late-records", Warning,
        advice: "A consumer that computes windows drops a record that is later than its grace period. Compare that period with the delays \
                 in the relay's log, then resolve the incident.",
        remedy: "See [record timestamps](../operating/deployment.md#record-timestamps).";
    /// Records with different keys, types or values have one ID, on a topic with a format. A process notices that
    /// among the latest 100,000 records that it has received.
    SharedId = "shared-id", Critical,
        advice: "All but the first were skipped as duplicates. If they are different events, take the ID from a place that identifies \
                 each event, or have their producer give each its own, and have them sent again. Then resolve the incident.",
        remedy: "The ID may be an entity's, or a stream processor may have copied it from its input. The consumer logs the offsets. \
                 See [the ID](../foreign-records.md#the-id) and [change a format](../foreign-records.md#change-a-format).";
    /// A new record was skipped because an earlier one has its ID, but may be another event. Either the two differ,
    /// or the process could not compare the two, because the earlier one is not among its recent records.
    UnverifiedDuplicate = "unverified-duplicate", Warning,
        advice: "If a producer has sent those events twice, nothing is wrong. Otherwise different events share an ID, as for \
                 shared-id. Compare the records with the logged IDs, then resolve the incident.",
        remedy: "See [the ID](../foreign-records.md#the-id).";
    /// A program has forwarded one of malote's records several times, with different added headers, to a topic whose format names no ID.
    CopiesDiffer = "copies-differ", Warning,
        advice: "If the program means them as different events, nothing is wrong. If they are duplicates, as with a tracer's headers, \
                 they have taken effect twice: check their effects, and set id_header = \"ce_id\". Then resolve the incident.",
        remedy: "See [copied headers](../foreign-records.md#copied-headers) and [change a format](../foreign-records.md#change-a-format).";
    /// Another program's record was skipped as a duplicate, although its event has not taken effect. Either the earlier record with its
    /// ID was discarded, or that one is parked or dead and has another payload.
    CorrectionSkipped = "correction-skipped", Critical,
        advice: "If its producer has sent it as a correction, have it sent again with a new ID, and discard the earlier record. Then \
                 resolve the incident.",
        remedy: "The consumer logs the IDs. A discarded record that is read again, as after a seek, is reported too. \
                 See [the ID](../foreign-records.md#the-id).";
    /// A topic's format names a header or a field as the ID, and a record lacks it. Each process reports that once for a topic.
    MissingId = "missing-id", Warning,
        advice: "A producer's duplicates of such records take effect twice. Check the name in id_header or id_field, and that every \
                 producer sends it, then resolve the incident.",
        remedy: "See [the ID](../foreign-records.md#the-id).";
    /// A database with sagas of functions was restored or moved, or had a failover that no process has seen to be synchronous.
    /// What those sagas did in lost commits is unknown.
    DatabaseRestored = "database-restored", Critical,
        advice: "A planned switchover or move loses no commit if the new server had caught up, so just resolve the incident. \
                 Otherwise compare the calls that effects have made since then with the sagas, repeat lost signals and \
                 cancellations, and then resolve it. If a saga's version has changed since then, do that before you start a lost \
                 saga again, because its idempotency keys may have changed too.",
        remedy: "See [function steps after a restore](../function-steps.md#after-a-restore).";
    /// A service skipped events while no process had their handler, and a process with that handler has returned.
    EventsSkipped = "events-skipped", Critical,
        advice: "Unless the events are unwanted, replay them from the publisher's database. Then resolve the incident.",
        remedy: "See [how to run a worker](../operating/releases.md#run-a-web-process-and-a-worker).";
    /// A sidecar's application committed its transaction, but reported a failure. The event counts as handled, and its effect
    /// may be missing.
    FailureCommitted = "failure-committed", Critical,
        advice: "Check the effects of these events, publish the missing ones anew, then resolve the incident.",
        remedy: "See [the protocol's responses](protocol.md#responses).";
    /// A service has taken over a consumer group that lacked offsets for some partitions, and reads those from their oldest record.
    HistoryRead = "history-read", Warning,
        advice: "If the previous consumer had auto.offset.reset=latest, it never handled the older of these records. Check their \
                 effects, then resolve the incident.",
        remedy: "To avoid it, [give each partition an offset](../takeover.md#replace-the-service) first.";
    /// New events of an existing table had the IDs of earlier ones, and were skipped as duplicates.
    IdsReused = "ids-reused", Critical,
        advice: "Events may be missing. Verify, replay what is missing, then resolve the incident.",
        remedy: "A restore has reset the table's sequence. Advance it past every ID that it has ever assigned, or use \
                 UUIDs. The consumers log the skipped IDs: insert those rows again with new ones. Reuse is detected \
                 only if the table is ordered by a time column.";
    /// A command has succeeded after an operator's `skip` or `abandon`, or in two services. Or an effect was still running
    /// at such an action, and its outcome is unknown.
    LateSuccess = "late-success", Warning,
        advice: "The coordinator's log names these sagas. Check whether the step has taken effect twice, then resolve \
                 the incident.",
        remedy: "After a restore, a participant may have executed a step that an operator had skipped and settled \
                 manually.";
    /// A function has succeeded after its saga had recorded its refusal, or had compensated.
    OrphanedEffect = "orphaned-effect", Critical,
        advice: "The effect is in place, although its saga has continued without it. Reverse it or finish the order manually, \
                 then resolve the incident.";
    /// The PostgreSQL log has lost acknowledged records. The relay publishes them again, except from an existing table.
    LogRewound = "log-rewound", Critical,
        advice: "Events may be missing. Verify, replay what is missing, then resolve the incident.",
        remedy: "See [the log's failover](../operating/recovery.md#failover-and-restore-of-the-log). Only events that \
                 are still in the outbox, and within the inboxes' deduplication window, are sent again. The incident \
                 names the others. \
                 <br>For an existing table, the incident gives the time from which to mark rows as pending. All relays \
                 of a table must use the same log. A relay without malote's tables or their privileges notices a loss \
                 only while it runs, and then logs an error and fails `/ready` until it is restarted. \
                 <br>A service sends the lost events before any newer event, and consumers skip the duplicates.";
    /// Events that a verification found missing have expired before another verification confirmed their repair.
    MissingExpired = "missing-expired", Critical,
        advice: "Check the effects of these events, publish the missing ones anew, then resolve the incident.";
    /// A publisher's database has lost commits. Its relay continues from the stored cursor.
    OutboxRewound = "outbox-rewound", Critical,
        advice: "Consumers may have handled events whose transactions this database has lost. Reconcile its data with \
                 theirs, verify, then resolve the incident.",
        remedy: "See [lost commits](../operating/recovery.md#lost-commits). The PostgreSQL log reveals this loss even \
                 after a restart, unless the backup predates the service's use of that log. On other transports, only \
                 a relay that keeps running notices it.";
    /// The outbox's positions went back, as after a move without sequences. The relay stops, and the finding is `outbox_stopped`.
    OutboxStopped = "outbox-stopped", Critical,
        remedy: "Only [`malote relay reset`](commands.md#malote-relay-reset) resolves it. To avoid it, set the \
                 sequences when you [move a database](../operating/recovery.md#move-with-logical-replication).";
    /// Records were removed from a topic before the consumer read them. It continues with the oldest remaining one.
    RecordsLost = "records-lost", Critical,
        advice: "Events may be missing. Verify, replay what is missing, then resolve the incident.",
        remedy: "The incident names the topic and the removed offsets. Expired records are usually gone from the \
                 outboxes too, so `malote verify` may exit with 0. Then recover them from the publisher's data. To \
                 keep such events replayable, keep the outbox for longer than the topics' retention.";
    /// A new saga has the ID of one that a restore has lost. It is made stuck, unless it has ended or turned back.
    SagaIdReused = "saga-id-reused", Critical,
        advice: "Advance the sequence that assigns their keys. Compensate each stuck saga, or skip its step @origin if \
                 it is the lost one with the same ID. Reconcile the lost sagas, then resolve the incident.",
        remedy: "See [a key that is used again](../operating/recovery.md#a-key-that-is-used-again). The action depends \
                 on what the stuck saga is. \
                 <br>*Another order*: compensate it, which publishes an end event under the shared key, or abandon it. \
                 Place the order again with a new key. \
                 <br>*The lost order, or one of several sagas that its event starts*: run `malote saga skip` with \
                 `--step @origin`. \
                 <br>*The lost order with another key*: abandon it, because a skip would run both. Start the saga \
                 under the former key. If that key is taken, finish the order manually. \
                 <br>*The original order, after you have undone a restore*: compensate or abandon it, and finish it \
                 manually. A skip would apply the other order's signals. \
                 <br>If the incident says *was ended before it could be held*, only the lost saga's effects remain to \
                 be reconciled. \
                 <br>If the lost saga's messages are gone from the transport, or the start comes before the \
                 coordinator has read its backlog, the new saga runs its leading local steps and sends its first \
                 command. A participant that knows the lost saga stores that command as a dead letter, and refuses its \
                 compensation too. Abandon that saga, or compensate it and skip the step. \
                 <br>A start by a batch handler continues a lost saga only if their states are equal. \
                 <br>Suppose that a handler generates order numbers, and starts the lost order 42 again as order 57. \
                 malote normally stops the saga of order 57 at `@origin`, the position before its first step. But if \
                 the first command of order 42 was still unanswered at the restore, the commands of both orders take \
                 effect.";
    /// A database with an open `database-restored` lacks a saga that the console's index has. The console records this.
    SagaLost = "saga-lost", Critical,
        advice: "What these sagas did in other systems remains. `malote show ID` has each one's key and messages. Refund or \
                 repeat the order, then resolve the incident.",
        remedy: "See [function steps after a restore](../function-steps.md#after-a-restore).";
    /// A restored saga cannot catch up with what it had done before the restore. It is kept from contradicting those effects.
    SagaRewound = "saga-rewound", Critical,
        advice: "Compare `malote saga show ID` with the participants' data, then resolve the incident.",
        remedy: "First repeat the lost signal or action that it names. See [sagas after a \
                 restore](../operating/recovery.md#sagas-after-a-restore). \
                 <br>*Waits for a signal and may not compensate*: the signal was erased, or a skip was lost. Repeat \
                 it. A rejecting signal would still make the saga compensate. \
                 <br>*May go on although its cancellation was accepted*: the saga was cancelled before it had caught \
                 up, but had already passed that point before the restore. \
                 <br>*Had skipped* or *withholds a command*: skip that step again, or send its command with `malote \
                 saga retry --step`. If the participant had refused the step, the saga compensates instead. \
                 <br>*In another version*: the saga was started again in a version other than the lost saga's, \
                 so it is stuck at `@origin`, before its first step. Skip `@origin`. Unused replies then become \
                 dead letters. If a new or renamed step must not run, abandon the saga and finish it manually. If the \
                 coordinator lacks the lost version, first deploy that version again, unchanged. \
                 <br>A cancelled saga stays cancelled, unless the cancellation was unpublished or the log was restored \
                 too. An abandoned saga is abandoned again at its next message. A compensated saga runs again, and \
                 compensates just before its pivot. If it waits for a signal before that, cancel it to end it sooner. \
                 Repeat a `malote saga compensate` that came after the pivot, once the saga has caught up. \
                 <br>If the relay was behind, or the log was restored too, pause the coordinator before you start it, \
                 and repeat all such actions. A coordinator that consumed nothing after the backup cannot tell that it \
                 was restored, so a reply may advance a saga before a lost action is noticed.";
    /// A process of an earlier release has claimed a partition with an unfinished seek or rebuild. A trigger records this.
    SeekIgnored = "seek-ignored", Critical,
        advice: "A projection may be incomplete, or events were handled that should not be. Upgrade all processes, \
                 repeat the operation, then resolve the incident.";
    /// A topic was recreated or truncated, a cluster was replaced, or the PostgreSQL log has lost a group's offsets (other
    /// transports resume at the stored ones). The consumer reads the topic from its start.
    TopicRecreated = "topic-recreated", Critical,
        advice: "Events may be missing. Verify, replay what is missing, then resolve the incident.",
        remedy: "Recreate a topic with its former partition count. With fewer partitions, relays fail with \
                 `UnknownPartition`, and services are not ready.";
}
