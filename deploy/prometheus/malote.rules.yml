# Alarms for services that run on malote. Each has a paragraph in
# docs/operating/alarms.md: what it means, how to look, what to do.
#
# The scrape job is called "malote" and keeps the labels of the series
# (honor_labels: true); dev/prometheus/prometheus.yml is an example. Several
# processes of a service see the same store, so what a store says is taken by
# its largest value, and what processes do is summed up.
groups:
  - name: malote-flow
    rules:
      - alert: MaloteTargetDown
        # Metrics sent by OTLP have no `up`, and new instances at each start: there, a job has stopped sending.
        expr: |
          up{job="malote"} == 0
          or (
            group by (job) (last_over_time(malote_build_info[1h]) and on (job, instance) last_over_time(target_info[1h]))
            unless on (job) malote_build_info
          )
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ or $labels.instance $labels.job }} does not answer for a minute: the process is gone, or cannot be reached.'
          runbook: docs/operating/alarms.md#malotetargetdown

      - alert: MaloteUnobserved
        expr: sum by (service) (increase(malote_observations_total[5m])) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Nobody has been able to look at the database of {{ $labels.service }} for five minutes; what the other metrics of its store say is old.'
          runbook: docs/operating/alarms.md#maloteunobserved

      - alert: MaloteOutboxLag
        expr: max by (service) (malote_outbox_oldest_age_seconds) > 60
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'What {{ $labels.service }} wrote {{ $value | humanizeDuration }} ago is not published yet.'
          runbook: docs/operating/alarms.md#maloteoutboxlag

      - alert: MaloteOutboxGrowing
        expr: |
          min_over_time(max by (service) (malote_outbox_pending)[15m:]) > 1000
            and deriv(max by (service) (malote_outbox_pending)[15m:]) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.service }} writes faster than its relay publishes: {{ $value }} rows wait at least, and their number grows.'
          runbook: docs/operating/alarms.md#maloteoutboxgrowing

      - alert: MaloteNoRelayLeader
        expr: max by (service) (malote_relay_leader) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'No process holds the lease of the relay of {{ $labels.service }}: nothing is published.'
          runbook: docs/operating/alarms.md#malotenorelayleader

      - alert: MaloteBacklogStands
        expr: |
          max by (consumer) (malote_backlog_stands) == 1
            unless on (consumer) label_replace(malote_findings{kind="paused"} > 0, "consumer", "$1", "service", "(.*)")
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Messages for {{ $labels.consumer }} wait behind one that nobody handles.'
          runbook: docs/operating/alarms.md#malotebacklogstands

      - alert: MaloteBacklogOld
        expr: |
          max by (consumer) (malote_backlog_oldest_age_seconds) > 300
            unless on (consumer) label_replace(malote_findings{kind="paused"} > 0, "consumer", "$1", "service", "(.*)")
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'Messages for {{ $labels.consumer }} wait for {{ $value | humanizeDuration }} before they are handled.'
          runbook: docs/operating/alarms.md#malotebacklogold

      - alert: MaloteScheduledLate
        expr: |
          max by (service) (malote_scheduled_late_seconds) > 60
            unless on (service) malote_findings{kind="paused"} > 0
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: 'An envelope of {{ $labels.service }} has been due for {{ $value | humanizeDuration }} and is not sent: deadlines do not fire.'
          runbook: docs/operating/alarms.md#malotescheduledlate

  - name: malote-database
    rules:
      - alert: MaloteGapsHeld
        expr: |
          max by (service) (malote_outbox_gaps) > 0
            and max by (service) (malote_oldest_transaction_age_seconds) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Positions that stay open in the outbox of {{ $labels.service }} while a transaction has been open for more than five minutes: {{ $value }}.'
          runbook: docs/operating/alarms.md#malotegapsheld

      - alert: MaloteOldTransaction
        expr: max by (service) (malote_oldest_transaction_age_seconds) > 3600
        labels:
          severity: warning
        annotations:
          summary: 'A transaction or snapshot has been open for {{ $value | humanizeDuration }} in the database of {{ $labels.service }}.'
          runbook: docs/operating/alarms.md#maloteoldtransaction

      - alert: MaloteWalLarge
        expr: max by (service) (malote_sqlite_wal_bytes) > 268435456
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The write-ahead log of {{ $labels.service }} has {{ $value | humanize1024 }}B: a reader that stays open keeps it from being emptied.'
          runbook: docs/operating/alarms.md#malotewallarge

  - name: malote-failures
    rules:
      - alert: MaloteRetriesHigh
        expr: |
          sum by (consumer) (rate(malote_retries_total[5m])) > 1
            and sum by (consumer) (rate(malote_retries_total[5m]))
              > 0.1 * sum by (consumer) (rate(malote_consumed_total[5m]))
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.consumer }} makes {{ $value | humanize }} second and later attempts a second, more than one for ten messages handled.'
          runbook: docs/operating/alarms.md#maloteretrieshigh

      - alert: MaloteParkedOld
        expr: max by (consumer) (malote_parked_oldest_age_seconds) > 900
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'A message of {{ $labels.consumer }} has been parked for {{ $value | humanizeDuration }}.'
          runbook: docs/operating/alarms.md#maloteparkedold

      - alert: MaloteCircuitBreaker
        expr: max by (consumer, type) (malote_suspended_keys) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'The handler of {{ $labels.type }} in {{ $labels.consumer }} fails for all keys; {{ $value }} are suspended.'
          runbook: docs/operating/alarms.md#malotecircuitbreaker

      - alert: MaloteUnhandled
        expr: max by (consumer, type) (malote_unhandled_oldest_age_seconds) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Messages of {{ $labels.consumer }} have waited for {{ $value | humanizeDuration }} for a process that handles {{ $labels.type }}.'
          runbook: docs/operating/alarms.md#maloteunhandled

      - alert: MaloteTopicUnread
        # A process has the series of a topic from its first message on. `for` exceeds the window, so a restart does not count.
        expr: |
          sum by (messaging_destination_name) (increase(messaging_client_sent_messages_total[5m])) > 0
            and on (messaging_destination_name) last_over_time(messaging_client_consumed_messages_total[1d])
            unless on (messaging_destination_name) messaging_client_consumed_messages_total
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Messages are published on {{ $labels.messaging_destination_name }}, which no process reads any more.'
          runbook: docs/operating/alarms.md#malotetopicunread

      - alert: MaloteKeysHeld
        expr: max by (consumer) (malote_held_keys) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Keys of {{ $labels.consumer }} that stand still until a person decides: {{ $value }}.'
          runbook: docs/operating/alarms.md#malotekeysheld

      - alert: MaloteDeadLetters
        expr: max by (by) (malote_dead_letters) > 0
        labels:
          severity: warning
        annotations:
          summary: 'Dead letters of {{ $labels.by }} that wait for a decision: {{ $value }}.'
          runbook: docs/operating/alarms.md#malotedeadletters

      - alert: MaloteDeadLettersMany
        expr: delta(max by (by) (malote_dead_letters)[10m:]) > 10
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.by }} dead-lettered {{ $value | humanize }} messages within ten minutes.'
          runbook: docs/operating/alarms.md#malotedeadlettersmany

  - name: malote-sagas
    rules:
      - alert: MaloteSagasStuck
        expr: max by (service, definition) (malote_sagas{status="stuck"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Sagas {{ $labels.definition }} of {{ $labels.service }} that cannot go on by themselves and wait for a person: {{ $value }}.'
          runbook: docs/operating/alarms.md#malotesagasstuck

      - alert: MaloteSagaStandsStill
        expr: |
          max by (service, definition) (malote_saga_oldest_age_seconds) > 3600
            unless max by (service, definition) (malote_sagas{status="stuck"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'A saga {{ $labels.definition }} of {{ $labels.service }} has been overdue or unstarted for {{ $value | humanizeDuration }}.'
          runbook: docs/operating/alarms.md#malotesagastandsstill

      - alert: MaloteSagaActsOpen
        expr: max by (service) (malote_saga_open_acts) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Acts on sagas of {{ $labels.service }} that people asked for, and no process has dealt with for five minutes: {{ $value }}.'
          runbook: docs/operating/alarms.md#malotesagaactsopen

  - name: malote-flows
    rules:
      - alert: MaloteFlowsStuck
        expr: max by (service, type) (malote_stuck_flows) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Flows that {{ $labels.service }} began with {{ $labels.type }}, and that have not ended in their time: {{ $value }}.'
          runbook: docs/operating/alarms.md#maloteflowsstuck

  - name: malote-findings
    rules:
      - alert: MaloteIncident
        expr: max by (service) (malote_findings{kind="incident"}) > 0
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.service }} has an open incident: events may be lost.'
          runbook: docs/operating/alarms.md#maloteincident

      - alert: MaloteOutboxStopped
        expr: max by (service) (malote_findings{kind="outbox_stopped"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The positions in the outbox of {{ $labels.service }} went back, and its relay publishes nothing.'
          runbook: docs/operating/alarms.md#maloteoutboxstopped

      - alert: MaloteHeldBack
        expr: max by (service) (malote_findings{kind=~"identity_conflict|identity_contested|consumer_choice"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'A process of {{ $labels.service }} is held back by its identity check.'
          runbook: docs/operating/alarms.md#maloteheldback

      - alert: MaloteBrokerUnreachable
        expr: max by (service) (malote_findings{kind="broker_unreachable"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'A process of {{ $labels.service }} cannot reach the broker.'
          runbook: docs/operating/alarms.md#malotebrokerunreachable

      - alert: MalotePartitionsUnowned
        expr: max by (service) (malote_findings{kind="unowned_partitions"}) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'No process of {{ $labels.service }} consumes some of its partitions.'
          runbook: docs/operating/alarms.md#malotepartitionsunowned

      - alert: MaloteRouting
        expr: max by (service) (malote_findings{kind=~"misrouted_event|undelivered_type|unmatched_subscription|undeclared_event"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'A type or topic of {{ $labels.service }} seems to be wrong: events may be skipped.'
          runbook: docs/operating/alarms.md#maloterouting

      - alert: MaloteConsumerPaused
        expr: max by (service) (malote_findings{kind="paused"}) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The consumer of {{ $labels.service }} has been paused for an hour.'
          runbook: docs/operating/alarms.md#maloteconsumerpaused

      - alert: MaloteEventsMissing
        expr: max by (service) (malote_findings{kind="missing_events"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The last verification found that events of {{ $labels.service }} did not reach a consumer.'
          runbook: docs/operating/alarms.md#maloteeventsmissing

      - alert: MaloteDataDiffers
        expr: max by (service) (malote_findings{kind="data_differs"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The data of {{ $labels.service }} differs from that of another service.'
          runbook: docs/operating/alarms.md#malotedatadiffers

      - alert: MaloteRuleUndecided
        expr: max by (service) (malote_findings{kind=~"rule_undecided|rule_overdue"}) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: 'A reconciliation rule of {{ $labels.service }} stays undecided.'
          runbook: docs/operating/alarms.md#maloteruleundecided

      - alert: MaloteServiceDown
        expr: max by (service) (malote_findings{kind="service_down"}) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'Only the relay of {{ $labels.service }} is running: no process handles its messages.'
          runbook: docs/operating/alarms.md#maloteservicedown

      - alert: MaloteTaskFailing
        expr: max by (service) (malote_findings{kind=~"task_failing|topic_unreadable"}) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'A background task of {{ $labels.service }} keeps failing, or its application is down.'
          runbook: docs/operating/alarms.md#malotetaskfailing

      - alert: MaloteOverloaded
        expr: max by (service) (malote_findings{kind="overloaded"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The application of {{ $labels.service }} answers 429 or 503, so its deliveries are paused.'
          runbook: docs/operating/alarms.md#maloteoverloaded

      - alert: MaloteLogClosed
        expr: max by (service) (malote_findings{kind="log_closed"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The log of {{ $labels.service }} is closed: events wait in the outbox.'
          runbook: docs/operating/alarms.md#malotelogclosed

      - alert: MaloteRetentionBlocked
        expr: max by (service) (malote_findings{kind="retention_blocked"}) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: 'The log of {{ $labels.service }} keeps expired records, and may fill its disk.'
          runbook: docs/operating/alarms.md#maloteretentionblocked

      - alert: MaloteUnknownSagas
        expr: max by (service) (malote_findings{kind="unknown_sagas"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Messages for {{ $labels.service }} wait for sagas that do not exist.'
          runbook: docs/operating/alarms.md#maloteunknownsagas

      - alert: MaloteFailingSagas
        expr: max by (service) (malote_findings{kind="failing_sagas"}) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'Sagas of {{ $labels.service }} are compensated because a command fails or gets no reply.'
          runbook: docs/operating/alarms.md#malotefailingsagas

      - alert: MaloteNoSagaCode
        expr: max by (service) (malote_findings{kind="no_saga_code"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Sagas of {{ $labels.service }} wait for a release that has their version.'
          runbook: docs/operating/alarms.md#malotenosagacode

      - alert: MaloteCheckFailed
        expr: max by (service) (malote_findings{kind=~"doctor_fault|contract_violation|relay_warning|pending_replies|partitioner_differs"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'A check of {{ $labels.service }} has failed; `malote status` names it.'
          runbook: docs/operating/alarms.md#malotecheckfailed

      - alert: MaloteSetup
        expr: max by (service) (malote_findings{kind=~"settings_warning|different_transports|identity_pending|newer_tables"}) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The settings, transport, identity or release of {{ $labels.service }} need attention.'
          runbook: docs/operating/alarms.md#malotesetup

      - alert: MaloteTypeLimited
        expr: max by (service) (malote_findings{kind=~"type_paused|type_throttled"}) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'A type of {{ $labels.service }} has been paused or throttled for an hour.'
          runbook: docs/operating/alarms.md#malotetypelimited

      - alert: MaloteStateUnknown
        expr: max by (service) (malote_findings{kind=~"unreadable|database_unreadable"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Part of the state of {{ $labels.service }} cannot be read, so other alarms may not fire.'
          runbook: docs/operating/alarms.md#malotestateunknown

  - name: malote-upkeep
    rules:
      - alert: MaloteJanitorIdle
        expr: |
          sum by (service) (increase(malote_janitor_rounds_total[30m])) == 0
            and sum by (service) (malote_observations_total) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: 'Nobody has cleaned up for {{ $labels.service }} within the last half hour.'
          runbook: docs/operating/alarms.md#malotejanitoridle

      - alert: MaloteJanitorRefused
        expr: max by (service) (malote_janitor_refused) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The inbox of {{ $labels.service }} is not cleaned up: it is set to be kept for a shorter time than messages can come back after.'
          runbook: docs/operating/alarms.md#malotejanitorrefused

      - alert: MaloteTaskRestarts
        expr: sum by (service, task) (increase(malote_task_restarts_total[10m])) > 3
        labels:
          severity: warning
        annotations:
          summary: 'The {{ $labels.task }} of {{ $labels.service }} was started again {{ $value | humanize }} times within ten minutes.'
          runbook: docs/operating/alarms.md#malotetaskrestarts

      - alert: MaloteFenced
        expr: sum by (service) (increase(malote_fenced_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: 'A process of {{ $labels.service }} was away for longer than its lease, and acted too late; nothing was changed.'
          runbook: docs/operating/alarms.md#malotefenced
