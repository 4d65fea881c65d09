# The servers of the local stack as containers, for `make up` where a Docker
# engine runs; the services themselves are local processes in both cases. Ports
# are published on loopback only, and are those that scripts/lib.sh names.
name: malote

services:
  postgres:
    image: postgres:17.6
    environment:
      POSTGRES_HOST_AUTH_METHOD: trust
    ports: ["127.0.0.1:${UP_POSTGRES:-15432}:5432"]
    volumes:
      - postgres:/var/lib/postgresql/data
      # Run once, when the volume is new.
      - ./dev/postgres/databases.sql:/docker-entrypoint-initdb.d/databases.sql:ro
    healthcheck:
      # By TCP: the server that runs the script above listens on its socket only.
      test: pg_isready -q -h 127.0.0.1 -U postgres
      interval: 1s
      retries: 60

  redis:
    profiles: [kafka]
    image: redis:7.4.5
    command: ["redis-server", "--appendonly", "yes", "--save", ""]
    ports: ["127.0.0.1:${UP_REDIS:-16379}:6379"]
    volumes: ["redis:/data"]
    healthcheck:
      test: redis-cli -e PING
      interval: 1s
      retries: 60

  # The settings are those of crates/malote-testkit/src/servers/kafka.properties
  # that matter to a service.
  kafka:
    profiles: [kafka]
    image: apache/kafka:4.1.0
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: CLIENTS://:9092,LOCAL://127.0.0.1:9093,CONTROLLER://127.0.0.1:9094
      KAFKA_ADVERTISED_LISTENERS: CLIENTS://127.0.0.1:${UP_KAFKA:-19092},LOCAL://127.0.0.1:9093
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CLIENTS:PLAINTEXT,LOCAL:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: LOCAL
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@127.0.0.1:9094
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: 1
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
    ports: ["127.0.0.1:${UP_KAFKA:-19092}:9092"]
    volumes: ["kafka:/var/lib/kafka/data"]
    healthcheck:
      test: /opt/kafka/bin/kafka-broker-api-versions.sh --bootstrap-server 127.0.0.1:9093
      interval: 3s
      timeout: 15s
      retries: 30

  otelcol:
    image: otel/opentelemetry-collector:0.140.0
    command: ["--config", "/config.yaml"]
    environment:
      MALOTE_OTLP_HOST: 0.0.0.0
      MALOTE_JAEGER_OTLP: jaeger:4317
    ports: ["127.0.0.1:4317:4317"]
    volumes: ["./dev/otelcol/config.yaml:/config.yaml:ro"]
    depends_on: [jaeger]

  jaeger:
    image: jaegertracing/jaeger:2.13.0
    ports: ["127.0.0.1:16686:16686"]

volumes:
  postgres:
  redis:
  kafka:
