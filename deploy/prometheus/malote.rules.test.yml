# promtool test rules deploy/prometheus/malote.rules.test.yml
#
# Each alarm once where it must sound, beside a series for which it must not.
rule_files: [malote.rules.yml]
evaluation_interval: 1m

tests:
  - name: a target that is down, and one that is up
    interval: 1m
    input_series:
      - { series: 'up{job="malote", instance="a:1"}', values: '1 0x9' }
      - { series: 'up{job="malote", instance="b:1"}', values: '1x10' }
      - { series: 'up{job="other", instance="c:1"}', values: '0x10' }
    alert_rule_test:
      - { eval_time: 1m, alertname: MaloteTargetDown, exp_alerts: [] }
      - eval_time: 5m
        alertname: MaloteTargetDown
        exp_alerts:
          - exp_labels: { severity: critical, job: malote, instance: 'a:1' }
            exp_annotations:
              summary: 'a:1 does not answer for a minute: the process is gone, or cannot be reached.'
              runbook: docs/operating/alarms.md#malotetargetdown

  - name: a job that stops sending by OTLP, and one whose process is replaced
    interval: 1m
    input_series:
      - { series: 'malote_build_info{job="ledger", instance="a"}', values: '1x3' }
      - { series: 'target_info{job="ledger", instance="a"}', values: '1x3' }
      - { series: 'malote_build_info{job="fraud", instance="b"}', values: '1x3' }
      - { series: 'target_info{job="fraud", instance="b"}', values: '1x3' }
      - { series: 'malote_build_info{job="fraud", instance="c"}', values: '_x4 1x15' }
    alert_rule_test:
      - { eval_time: 5m, alertname: MaloteTargetDown, exp_alerts: [] }
      - eval_time: 12m
        alertname: MaloteTargetDown
        exp_alerts:
          - exp_labels: { severity: critical, job: ledger }
            exp_annotations:
              summary: 'ledger does not answer for a minute: the process is gone, or cannot be reached.'
              runbook: docs/operating/alarms.md#malotetargetdown

  - name: a store that cannot be looked at by anybody, and one that one of two processes still sees
    interval: 1m
    input_series:
      - { series: 'malote_observations_total{service="ledger", instance="a"}', values: '0+12x5 60x15' }
      - { series: 'malote_observations_total{service="fraud", instance="a"}', values: '0+12x5 60x15' }
      - { series: 'malote_observations_total{service="fraud", instance="b"}', values: '0+12x20' }
    alert_rule_test:
      - { eval_time: 9m, alertname: MaloteUnobserved, exp_alerts: [] }
      - eval_time: 15m
        alertname: MaloteUnobserved
        exp_alerts:
          - exp_labels: { severity: critical, service: ledger }
            exp_annotations:
              summary: 'Nobody has been able to look at the database of ledger for five minutes; what the other metrics of its store say is old.'
              runbook: docs/operating/alarms.md#maloteunobserved

  - name: an outbox that stands still, one that moves
    interval: 1m
    input_series:
      - { series: 'malote_outbox_oldest_age_seconds{service="payment", instance="a"}', values: '0+60x10' }
      - { series: 'malote_outbox_oldest_age_seconds{service="payment", instance="b"}', values: '0+60x10' }
      - { series: 'malote_outbox_oldest_age_seconds{service="fraud"}', values: '59x10' }
      - { series: 'malote_outbox_pending{service="payment"}', values: '0+60x10' }
      - { series: 'malote_relay_leader{service="payment", instance="a"}', values: '1x2 0x8' }
      - { series: 'malote_relay_leader{service="payment", instance="b"}', values: '0x10' }
      - { series: 'malote_relay_leader{service="fraud", instance="a"}', values: '1x2 0x8' }
      - { series: 'malote_relay_leader{service="fraud", instance="b"}', values: '0x2 1x8' }
    alert_rule_test:
      - { eval_time: 2m, alertname: MaloteOutboxLag, exp_alerts: [] }
      - eval_time: 3m
        alertname: MaloteOutboxLag
        exp_alerts:
          - exp_labels: { severity: critical, service: payment }
            exp_annotations:
              summary: 'What payment wrote 3m 0s ago is not published yet.'
              runbook: docs/operating/alarms.md#maloteoutboxlag
      - { eval_time: 3m, alertname: MaloteNoRelayLeader, exp_alerts: [] }
      - eval_time: 5m
        alertname: MaloteNoRelayLeader
        exp_alerts:
          - exp_labels: { severity: critical, service: payment }
            exp_annotations:
              summary: 'No process holds the lease of the relay of payment: nothing is published.'
              runbook: docs/operating/alarms.md#malotenorelayleader

  - name: a backlog that grows, one that shrinks, one that is small
    interval: 1m
    input_series:
      - { series: 'malote_outbox_pending{service="payment"}', values: '2000+10x60' }
      - { series: 'malote_outbox_pending{service="fraud"}', values: '9000-10x60' }
      - { series: 'malote_outbox_pending{service="ledger"}', values: '1+10x60' }
    alert_rule_test:
      - { eval_time: 15m, alertname: MaloteOutboxGrowing, exp_alerts: [] }
      - eval_time: 31m
        alertname: MaloteOutboxGrowing
        exp_alerts:
          - exp_labels: { severity: warning, service: payment }
            exp_annotations:
              summary: 'payment writes faster than its relay publishes: 2160 rows wait at least, and their number grows.'
              runbook: docs/operating/alarms.md#maloteoutboxgrowing

  - name: deadlines that do not fire
    interval: 1m
    input_series:
      - { series: 'malote_scheduled_late_seconds{service="payment"}', values: '0 61+60x10' }
      - { series: 'malote_scheduled_late_seconds{service="fraud"}', values: '1x10' }
    alert_rule_test:
      # after an outage they are sent within a minute or two
      - { eval_time: 3m, alertname: MaloteScheduledLate, exp_alerts: [] }
      - eval_time: 4m
        alertname: MaloteScheduledLate
        exp_alerts:
          - exp_labels: { severity: critical, service: payment }
            exp_annotations:
              summary: 'An envelope of payment has been due for 4m 1s and is not sent: deadlines do not fire.'
              runbook: docs/operating/alarms.md#malotescheduledlate

  - name: a transaction that stays open, with gaps and without; a large write-ahead log
    interval: 1m
    input_series:
      - { series: 'malote_oldest_transaction_age_seconds{service="payment"}', values: '0+60x70' }
      - { series: 'malote_outbox_gaps{service="payment"}', values: '3x70' }
      - { series: 'malote_oldest_transaction_age_seconds{service="fraud"}', values: '0+30x70' }
      - { series: 'malote_outbox_gaps{service="fraud"}', values: '0x70' }
      - { series: 'malote_sqlite_wal_bytes{service="ledger"}', values: '536870912x70' }
      - { series: 'malote_sqlite_wal_bytes{service="fraud"}', values: '4194304x70' }
    alert_rule_test:
      - { eval_time: 8m, alertname: MaloteGapsHeld, exp_alerts: [] }
      - eval_time: 12m
        alertname: MaloteGapsHeld
        exp_alerts:
          - exp_labels: { severity: warning, service: payment }
            exp_annotations:
              summary: 'Positions that stay open in the outbox of payment while a transaction has been open for more than five minutes: 3.'
              runbook: docs/operating/alarms.md#malotegapsheld
      - { eval_time: 60m, alertname: MaloteOldTransaction, exp_alerts: [] }
      - eval_time: 62m
        alertname: MaloteOldTransaction
        exp_alerts:
          - exp_labels: { severity: warning, service: payment }
            exp_annotations:
              summary: 'A transaction or snapshot has been open for 1h 2m 0s in the database of payment.'
              runbook: docs/operating/alarms.md#maloteoldtransaction
      - { eval_time: 9m, alertname: MaloteWalLarge, exp_alerts: [] }
      - eval_time: 10m
        alertname: MaloteWalLarge
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'The write-ahead log of ledger has 512MiB: a reader that stays open keeps it from being emptied.'
              runbook: docs/operating/alarms.md#malotewallarge

  - name: retries beyond a tenth of what is handled, and retries within it
    interval: 1m
    input_series:
      - { series: 'malote_retries_total{consumer="ledger"}', values: '0+120x30' }
      - { series: 'malote_consumed_total{consumer="ledger"}', values: '0+600x30' }
      - { series: 'malote_retries_total{consumer="fraud"}', values: '0+120x30' }
      - { series: 'malote_consumed_total{consumer="fraud"}', values: '0+6000x30' }
      - { series: 'malote_retries_total{consumer="notification"}', values: '0+6x30' }
      - { series: 'malote_consumed_total{consumer="notification"}', values: '0x30' }
    alert_rule_test:
      - { eval_time: 9m, alertname: MaloteRetriesHigh, exp_alerts: [] }
      - eval_time: 20m
        alertname: MaloteRetriesHigh
        exp_alerts:
          - exp_labels: { severity: warning, consumer: ledger }
            exp_annotations:
              summary: 'ledger makes 2 second and later attempts a second, more than one for ten messages handled.'
              runbook: docs/operating/alarms.md#maloteretrieshigh

  - name: a backlog that stands still, and one that moves
    interval: 1m
    input_series:
      - { series: 'malote_backlog_stands{consumer="ledger", instance="a"}', values: '0x3 1x7' }
      - { series: 'malote_backlog_stands{consumer="ledger", instance="b"}', values: '0x10' }
      - { series: 'malote_backlog_stands{consumer="fraud"}', values: '0x10' }
    alert_rule_test:
      - { eval_time: 4m, alertname: MaloteBacklogStands, exp_alerts: [] }
      - eval_time: 5m
        alertname: MaloteBacklogStands
        exp_alerts:
          - exp_labels: { severity: critical, consumer: ledger }
            exp_annotations:
              summary: 'Messages for ledger wait behind one that nobody handles.'
              runbook: docs/operating/alarms.md#malotebacklogstands

  - name: a consumer that cannot keep up, and one that was behind for a moment
    interval: 1m
    input_series:
      - { series: 'malote_backlog_oldest_age_seconds{consumer="ledger", instance="a"}', values: '0+60x12' }
      - { series: 'malote_backlog_oldest_age_seconds{consumer="ledger", instance="b"}', values: '0+60x12' }
      - { series: 'malote_backlog_oldest_age_seconds{consumer="fraud"}', values: '0x6 400 0x5' }
    alert_rule_test:
      - { eval_time: 7m, alertname: MaloteBacklogOld, exp_alerts: [] }
      - eval_time: 8m
        alertname: MaloteBacklogOld
        exp_alerts:
          - exp_labels: { severity: warning, consumer: ledger }
            exp_annotations:
              summary: 'Messages for ledger wait for 8m 0s before they are handled.'
              runbook: docs/operating/alarms.md#malotebacklogold

  - name: a type that no process handles for long, and one that waits for its next attempt elsewhere
    interval: 1m
    input_series:
      - { series: 'malote_unhandled_oldest_age_seconds{consumer="ledger", type="payment.refunded.v1"}', values: '0+60x30' }
      - { series: 'malote_unhandled_oldest_age_seconds{consumer="ledger", type="payment.approved.v1"}', values: '2 0 400 0x30' }
    alert_rule_test:
      - { eval_time: 10m, alertname: MaloteUnhandled, exp_alerts: [] }
      - eval_time: 12m
        alertname: MaloteUnhandled
        exp_alerts:
          - exp_labels: { severity: warning, consumer: ledger, type: payment.refunded.v1 }
            exp_annotations:
              summary: 'Messages of ledger have waited for 12m 0s for a process that handles payment.refunded.v1.'
              runbook: docs/operating/alarms.md#maloteunhandled

  - name: a topic that loses its consumer, one that is read, one that never was, and one that is idle after a restart
    interval: 1m
    input_series:
      - { series: 'messaging_client_sent_messages_total{messaging_destination_name="reserve"}', values: '0+5x30' }
      - { series: 'messaging_client_consumed_messages_total{messaging_destination_name="reserve"}', values: '0+5x9 stale' }
      - { series: 'messaging_client_sent_messages_total{messaging_destination_name="charge"}', values: '0+5x30' }
      - { series: 'messaging_client_consumed_messages_total{messaging_destination_name="charge"}', values: '0+5x30' }
      - { series: 'messaging_client_sent_messages_total{messaging_destination_name="audit"}', values: '0+5x30' }
      - { series: 'messaging_client_sent_messages_total{messaging_destination_name="refund"}', values: '0+5x9 45x20' }
      - { series: 'messaging_client_consumed_messages_total{messaging_destination_name="refund"}', values: '0+5x9 stale' }
    alert_rule_test:
      - { eval_time: 19m, alertname: MaloteTopicUnread, exp_alerts: [] }
      - eval_time: 21m
        alertname: MaloteTopicUnread
        exp_alerts:
          - exp_labels: { severity: warning, messaging_destination_name: reserve }
            exp_annotations:
              summary: 'Messages are published on reserve, which no process reads any more.'
              runbook: docs/operating/alarms.md#malotetopicunread

  - name: a circuit breaker that stays open, and one that closes within a minute
    interval: 1m
    input_series:
      - { series: 'malote_suspended_keys{consumer="ledger", type="payment.approved.v1"}', values: '0 200x10' }
      - { series: 'malote_suspended_keys{consumer="ledger", type="payment.refunded.v1"}', values: '0 0 0 30 0x10' }
    alert_rule_test:
      - { eval_time: 2m, alertname: MaloteCircuitBreaker, exp_alerts: [] }
      - eval_time: 5m
        alertname: MaloteCircuitBreaker
        exp_alerts:
          - exp_labels: { severity: critical, consumer: ledger, type: payment.approved.v1 }
            exp_annotations:
              summary: 'The handler of payment.approved.v1 in ledger fails for all keys; 200 are suspended.'
              runbook: docs/operating/alarms.md#malotecircuitbreaker

  - name: what is parked for long, held, or dead
    interval: 1m
    input_series:
      - { series: 'malote_parked_oldest_age_seconds{consumer="ledger"}', values: '0+60x30' }
      - { series: 'malote_parked_oldest_age_seconds{consumer="fraud"}', values: '30x30' }
      - { series: 'malote_held_keys{consumer="ledger"}', values: '0x5 2x25' }
      - { series: 'malote_held_keys{consumer="fraud"}', values: '0x30' }
      - { series: 'malote_dead_letters{by="consumer ledger"}', values: '0x5 1x5 31x20' }
      - { series: 'malote_dead_letters{by="relay ledger"}', values: '0x30' }
    alert_rule_test:
      - { eval_time: 15m, alertname: MaloteParkedOld, exp_alerts: [] }
      - eval_time: 20m
        alertname: MaloteParkedOld
        exp_alerts:
          - exp_labels: { severity: warning, consumer: ledger }
            exp_annotations:
              summary: 'A message of ledger has been parked for 20m 0s.'
              runbook: docs/operating/alarms.md#maloteparkedold
      - { eval_time: 5m, alertname: MaloteKeysHeld, exp_alerts: [] }
      - eval_time: 10m
        alertname: MaloteKeysHeld
        exp_alerts:
          - exp_labels: { severity: warning, consumer: ledger }
            exp_annotations:
              summary: 'Keys of ledger that stand still until a person decides: 2.'
              runbook: docs/operating/alarms.md#malotekeysheld
      - { eval_time: 5m, alertname: MaloteDeadLetters, exp_alerts: [] }
      - eval_time: 6m
        alertname: MaloteDeadLetters
        exp_alerts:
          - exp_labels: { severity: warning, by: consumer ledger }
            exp_annotations:
              summary: 'Dead letters of consumer ledger that wait for a decision: 1.'
              runbook: docs/operating/alarms.md#malotedeadletters
      - { eval_time: 10m, alertname: MaloteDeadLettersMany, exp_alerts: [] }
      - eval_time: 20m
        alertname: MaloteDeadLettersMany
        exp_alerts:
          - exp_labels: { severity: critical, by: consumer ledger }
            exp_annotations:
              summary: 'consumer ledger dead-lettered 30 messages within ten minutes.'
              runbook: docs/operating/alarms.md#malotedeadlettersmany

  - name: sagas that wait for a person, one that stands still, acts that nobody deals with
    interval: 1m
    input_series:
      - { series: 'malote_sagas{service="order", definition="place-order", status="stuck", instance="a"}', values: '0x5 2x90' }
      - { series: 'malote_sagas{service="order", definition="place-order", status="stuck", instance="b"}', values: '0x5 2x90' }
      - { series: 'malote_sagas{service="order", definition="place-order", status="running"}', values: '9x95' }
      - { series: 'malote_sagas{service="order", definition="return", status="stuck"}', values: '0x95' }
      - { series: 'malote_saga_oldest_age_seconds{service="order", definition="place-order"}', values: '0+60x95' }
      - { series: 'malote_saga_oldest_age_seconds{service="order", definition="return"}', values: '0+60x95' }
      - { series: 'malote_saga_oldest_age_seconds{service="order", definition="refill"}', values: '30x95' }
      - { series: 'malote_saga_open_acts{service="order"}', values: '0x5 1x90' }
      - { series: 'malote_saga_open_acts{service="ledger"}', values: '0x5 1x2 0x88' }
    alert_rule_test:
      - { eval_time: 6m, alertname: MaloteSagasStuck, exp_alerts: [] }
      - eval_time: 8m
        alertname: MaloteSagasStuck
        exp_alerts:
          - exp_labels: { severity: warning, service: order, definition: place-order }
            exp_annotations:
              summary: 'Sagas place-order of order that cannot go on by themselves and wait for a person: 2.'
              runbook: docs/operating/alarms.md#malotesagasstuck
      - { eval_time: 60m, alertname: MaloteSagaStandsStill, exp_alerts: [] }
      - eval_time: 62m
        alertname: MaloteSagaStandsStill
        exp_alerts:
          - exp_labels: { severity: warning, service: order, definition: return }
            exp_annotations:
              summary: 'A saga return of order has been overdue or unstarted for 1h 2m 0s.'
              runbook: docs/operating/alarms.md#malotesagastandsstill
      - { eval_time: 9m, alertname: MaloteSagaActsOpen, exp_alerts: [] }
      - eval_time: 12m
        alertname: MaloteSagaActsOpen
        exp_alerts:
          - exp_labels: { severity: warning, service: order }
            exp_annotations:
              summary: 'Acts on sagas of order that people asked for, and no process has dealt with for five minutes: 1.'
              runbook: docs/operating/alarms.md#malotesagaactsopen

  - name: flows that do not end, and some that end late
    interval: 1m
    input_series:
      - { series: 'malote_stuck_flows{service="payment", type="payment.received.v1", instance="a"}', values: '0x3 2x7' }
      - { series: 'malote_stuck_flows{service="payment", type="payment.received.v1", instance="b"}', values: '0x3 2x7' }
      - { series: 'malote_stuck_flows{service="order", type="order.placed.v1"}', values: '0x3 1 0x6' }
    alert_rule_test:
      - { eval_time: 4m, alertname: MaloteFlowsStuck, exp_alerts: [] }
      - eval_time: 6m
        alertname: MaloteFlowsStuck
        exp_alerts:
          - exp_labels: { severity: warning, service: payment, type: payment.received.v1 }
            exp_annotations:
              summary: 'Flows that payment began with payment.received.v1, and that have not ended in their time: 2.'
              runbook: docs/operating/alarms.md#maloteflowsstuck

  - name: upkeep that rests, and upkeep that goes on
    interval: 1m
    input_series:
      - { series: 'malote_observations_total{service="ledger"}', values: '0+12x120' }
      - { series: 'malote_observations_total{service="fraud"}', values: '0+12x120' }
      - { series: 'malote_janitor_rounds_total{service="ledger"}', values: '0+1x20 20x100' }
      - { series: 'malote_janitor_rounds_total{service="fraud"}', values: '0+1x120' }
      - { series: 'malote_janitor_refused{service="ledger"}', values: '1x120' }
      - { series: 'malote_janitor_refused{service="fraud"}', values: '0x120' }
    alert_rule_test:
      - { eval_time: 60m, alertname: MaloteJanitorIdle, exp_alerts: [] }
      - eval_time: 100m
        alertname: MaloteJanitorIdle
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'Nobody has cleaned up for ledger within the last half hour.'
              runbook: docs/operating/alarms.md#malotejanitoridle
      - { eval_time: 9m, alertname: MaloteJanitorRefused, exp_alerts: [] }
      - eval_time: 10m
        alertname: MaloteJanitorRefused
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'The inbox of ledger is not cleaned up: it is set to be kept for a shorter time than messages can come back after.'
              runbook: docs/operating/alarms.md#malotejanitorrefused

  - name: tasks that fail over and over, and a process that came too late
    interval: 1m
    input_series:
      - { series: 'malote_task_restarts_total{service="ledger", task="consumer", instance="a"}', values: '0+1x20' }
      - { series: 'malote_task_restarts_total{service="fraud", task="relay", instance="a"}', values: '0x5 1x15' }
      - { series: 'malote_fenced_total{service="payment", instance="a"}', values: '0x5 1x15' }
      - { series: 'malote_fenced_total{service="fraud", instance="a"}', values: '0x20' }
    alert_rule_test:
      - { eval_time: 3m, alertname: MaloteTaskRestarts, exp_alerts: [] }
      - eval_time: 10m
        alertname: MaloteTaskRestarts
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger, task: consumer }
            exp_annotations:
              summary: 'The consumer of ledger was started again 10 times within ten minutes.'
              runbook: docs/operating/alarms.md#malotetaskrestarts
      - { eval_time: 5m, alertname: MaloteFenced, exp_alerts: [] }
      - eval_time: 8m
        alertname: MaloteFenced
        exp_alerts:
          - exp_labels: { severity: warning, service: payment }
            exp_annotations:
              summary: 'A process of payment was away for longer than its lease, and acted too late; nothing was changed.'
              runbook: docs/operating/alarms.md#malotefenced
      - { eval_time: 20m, alertname: MaloteFenced, exp_alerts: [] }

  - name: a finding of the kind incident that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="incident", severity="critical"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="incident", severity="critical"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 0m, alertname: MaloteIncident, exp_alerts: [] }
      - eval_time: 2m
        alertname: MaloteIncident
        exp_alerts:
          - exp_labels: { severity: critical, service: ledger }
            exp_annotations:
              summary: 'ledger has an open incident: events may be lost.'
              runbook: docs/operating/alarms.md#maloteincident

  - name: a finding of the kind outbox_stopped that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="outbox_stopped", severity="critical"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="outbox_stopped", severity="critical"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 1m, alertname: MaloteOutboxStopped, exp_alerts: [] }
      - eval_time: 3m
        alertname: MaloteOutboxStopped
        exp_alerts:
          - exp_labels: { severity: critical, service: ledger }
            exp_annotations:
              summary: 'The positions in the outbox of ledger went back, and its relay publishes nothing.'
              runbook: docs/operating/alarms.md#maloteoutboxstopped

  - name: an identity conflict, and a wait that may end by itself
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="identity_conflict", severity="critical"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="identity_pending", severity="warning"}', values: '0 1x70' }
    alert_rule_test:
      - { eval_time: 1m, alertname: MaloteHeldBack, exp_alerts: [] }
      - eval_time: 3m
        alertname: MaloteHeldBack
        exp_alerts:
          - exp_labels: { severity: critical, service: ledger }
            exp_annotations:
              summary: 'A process of ledger is held back by its identity check.'
              runbook: docs/operating/alarms.md#maloteheldback

  - name: a finding of the kind broker_unreachable that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="broker_unreachable", severity="critical"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="broker_unreachable", severity="critical"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 1m, alertname: MaloteBrokerUnreachable, exp_alerts: [] }
      - eval_time: 3m
        alertname: MaloteBrokerUnreachable
        exp_alerts:
          - exp_labels: { severity: critical, service: ledger }
            exp_annotations:
              summary: 'A process of ledger cannot reach the broker.'
              runbook: docs/operating/alarms.md#malotebrokerunreachable

  - name: a finding of the kind unowned_partitions that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="unowned_partitions", severity="warning"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="unowned_partitions", severity="warning"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 5m, alertname: MalotePartitionsUnowned, exp_alerts: [] }
      - eval_time: 7m
        alertname: MalotePartitionsUnowned
        exp_alerts:
          - exp_labels: { severity: critical, service: ledger }
            exp_annotations:
              summary: 'No process of ledger consumes some of its partitions.'
              runbook: docs/operating/alarms.md#malotepartitionsunowned

  - name: a routing mistake that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="unmatched_subscription", severity="warning"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="undeclared_event", severity="warning"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 5m, alertname: MaloteRouting, exp_alerts: [] }
      - eval_time: 7m
        alertname: MaloteRouting
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'A type or topic of ledger seems to be wrong: events may be skipped.'
              runbook: docs/operating/alarms.md#maloterouting

  - name: a finding of the kind paused that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="paused", severity="warning"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="paused", severity="warning"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 60m, alertname: MaloteConsumerPaused, exp_alerts: [] }
      - eval_time: 62m
        alertname: MaloteConsumerPaused
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'The consumer of ledger has been paused for an hour.'
              runbook: docs/operating/alarms.md#maloteconsumerpaused

  - name: a finding of the kind unreadable that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="unreadable", severity="unknown"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="unreadable", severity="unknown"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 10m, alertname: MaloteStateUnknown, exp_alerts: [] }
      - eval_time: 12m
        alertname: MaloteStateUnknown
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'Part of the state of ledger cannot be read, so other alarms may not fire.'
              runbook: docs/operating/alarms.md#malotestateunknown

  - name: a database that stays unreadable
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="database_unreadable", severity="unknown"}', values: '0 1x70' }
    alert_rule_test:
      - eval_time: 12m
        alertname: MaloteStateUnknown
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'Part of the state of ledger cannot be read, so other alarms may not fire.'
              runbook: docs/operating/alarms.md#malotestateunknown

  - name: the backlog and the deadlines of a paused consumer
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="paused", severity="warning"}', values: '1x30' }
      - { series: 'malote_backlog_stands{consumer="ledger"}', values: '1x30' }
      - { series: 'malote_backlog_oldest_age_seconds{consumer="ledger"}', values: '600+60x30' }
      - { series: 'malote_scheduled_late_seconds{service="ledger"}', values: '600+60x30' }
    alert_rule_test:
      - { eval_time: 30m, alertname: MaloteBacklogStands, exp_alerts: [] }
      - { eval_time: 30m, alertname: MaloteBacklogOld, exp_alerts: [] }
      - { eval_time: 30m, alertname: MaloteScheduledLate, exp_alerts: [] }

  - name: a finding of the kind missing_events that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="missing_events", severity="warning"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="missing_events", severity="warning"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 1m, alertname: MaloteEventsMissing, exp_alerts: [] }
      - eval_time: 3m
        alertname: MaloteEventsMissing
        exp_alerts:
          - exp_labels: { severity: critical, service: ledger }
            exp_annotations:
              summary: 'The last verification found that events of ledger did not reach a consumer.'
              runbook: docs/operating/alarms.md#maloteeventsmissing

  - name: a finding of the kind data_differs that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="data_differs", severity="critical"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="data_differs", severity="critical"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 1m, alertname: MaloteDataDiffers, exp_alerts: [] }
      - eval_time: 3m
        alertname: MaloteDataDiffers
        exp_alerts:
          - exp_labels: { severity: critical, service: ledger }
            exp_annotations:
              summary: 'The data of ledger differs from that of another service.'
              runbook: docs/operating/alarms.md#malotedatadiffers

  - name: a finding of the kind rule_undecided that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="rule_undecided", severity="warning"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="rule_undecided", severity="warning"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 30m, alertname: MaloteRuleUndecided, exp_alerts: [] }
      - eval_time: 32m
        alertname: MaloteRuleUndecided
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'A reconciliation rule of ledger stays undecided.'
              runbook: docs/operating/alarms.md#maloteruleundecided

  - name: a finding of the kind rule_overdue
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="rule_overdue", severity="critical"}', values: '0 1x70' }
    alert_rule_test:
      - eval_time: 32m
        alertname: MaloteRuleUndecided
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'A reconciliation rule of ledger stays undecided.'
              runbook: docs/operating/alarms.md#maloteruleundecided

  - name: a finding of the kind service_down that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="service_down", severity="warning"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="service_down", severity="warning"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 5m, alertname: MaloteServiceDown, exp_alerts: [] }
      - eval_time: 7m
        alertname: MaloteServiceDown
        exp_alerts:
          - exp_labels: { severity: critical, service: ledger }
            exp_annotations:
              summary: 'Only the relay of ledger is running: no process handles its messages.'
              runbook: docs/operating/alarms.md#maloteservicedown

  - name: a finding of the kind task_failing that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="task_failing", severity="warning"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="task_failing", severity="warning"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 5m, alertname: MaloteTaskFailing, exp_alerts: [] }
      - eval_time: 7m
        alertname: MaloteTaskFailing
        exp_alerts:
          - exp_labels: { severity: critical, service: ledger }
            exp_annotations:
              summary: 'A background task of ledger keeps failing, or its application is down.'
              runbook: docs/operating/alarms.md#malotetaskfailing

  - name: a finding of the kind overloaded that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="overloaded", severity="warning"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="overloaded", severity="warning"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 5m, alertname: MaloteOverloaded, exp_alerts: [] }
      - eval_time: 7m
        alertname: MaloteOverloaded
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'The application of ledger answers 429 or 503, so its deliveries are paused.'
              runbook: docs/operating/alarms.md#maloteoverloaded

  - name: a finding of the kind log_closed that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="log_closed", severity="warning"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="log_closed", severity="warning"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 10m, alertname: MaloteLogClosed, exp_alerts: [] }
      - eval_time: 12m
        alertname: MaloteLogClosed
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'The log of ledger is closed: events wait in the outbox.'
              runbook: docs/operating/alarms.md#malotelogclosed

  - name: a finding of the kind retention_blocked that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="retention_blocked", severity="warning"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="retention_blocked", severity="warning"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 30m, alertname: MaloteRetentionBlocked, exp_alerts: [] }
      - eval_time: 32m
        alertname: MaloteRetentionBlocked
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'The log of ledger keeps expired records, and may fill its disk.'
              runbook: docs/operating/alarms.md#maloteretentionblocked

  - name: a finding of the kind unknown_sagas that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="unknown_sagas", severity="critical"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="unknown_sagas", severity="critical"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 1m, alertname: MaloteUnknownSagas, exp_alerts: [] }
      - eval_time: 3m
        alertname: MaloteUnknownSagas
        exp_alerts:
          - exp_labels: { severity: critical, service: ledger }
            exp_annotations:
              summary: 'Messages for ledger wait for sagas that do not exist.'
              runbook: docs/operating/alarms.md#maloteunknownsagas

  - name: a finding of the kind failing_sagas that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="failing_sagas", severity="warning"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="failing_sagas", severity="warning"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 1m, alertname: MaloteFailingSagas, exp_alerts: [] }
      - eval_time: 4m
        alertname: MaloteFailingSagas
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'Sagas of ledger are compensated because a command fails or gets no reply.'
              runbook: docs/operating/alarms.md#malotefailingsagas

  - name: a finding of the kind no_saga_code that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="no_saga_code", severity="warning"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="no_saga_code", severity="warning"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 5m, alertname: MaloteNoSagaCode, exp_alerts: [] }
      - eval_time: 7m
        alertname: MaloteNoSagaCode
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'Sagas of ledger wait for a release that has their version.'
              runbook: docs/operating/alarms.md#malotenosagacode

  - name: a finding of the kind doctor_fault that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="doctor_fault", severity="warning"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="doctor_fault", severity="warning"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 5m, alertname: MaloteCheckFailed, exp_alerts: [] }
      - eval_time: 7m
        alertname: MaloteCheckFailed
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'A check of ledger has failed; `malote status` names it.'
              runbook: docs/operating/alarms.md#malotecheckfailed

  - name: a finding of the kind settings_warning that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="settings_warning", severity="warning"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="settings_warning", severity="warning"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 60m, alertname: MaloteSetup, exp_alerts: [] }
      - eval_time: 62m
        alertname: MaloteSetup
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'The settings, transport, identity or release of ledger need attention.'
              runbook: docs/operating/alarms.md#malotesetup

  - name: a finding of the kind type_paused that lasts, and one that has cleared
    interval: 1m
    input_series:
      - { series: 'malote_findings{service="ledger", kind="type_paused", severity="warning"}', values: '0 1x70' }
      - { series: 'malote_findings{service="fraud", kind="type_paused", severity="warning"}', values: '0 1 0x70' }
    alert_rule_test:
      - { eval_time: 60m, alertname: MaloteTypeLimited, exp_alerts: [] }
      - eval_time: 62m
        alertname: MaloteTypeLimited
        exp_alerts:
          - exp_labels: { severity: warning, service: ledger }
            exp_annotations:
              summary: 'A type of ledger has been paused or throttled for an hour.'
              runbook: docs/operating/alarms.md#malotetypelimited
