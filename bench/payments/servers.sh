# shellcheck shell=bash
# The servers that all contestants share, on FIRST_PORT and the three ports after it; sourced by `measure`.
. scripts/up-servers.sh

UP_POSTGRES=$FIRST_PORT UP_KAFKA=$((FIRST_PORT + 1)) UP_REDIS=$((FIRST_PORT + 3))
export STORE="postgres://postgres@127.0.0.1:$UP_POSTGRES/{service}?sslmode=disable"
# The proxy of the delay cases, on the port after those of the contestants.
DELAY_PORT=$((FIRST_PORT + 8))
export DELAYED_STORE=${STORE/:$UP_POSTGRES/:$DELAY_PORT}
export KAFKA=127.0.0.1:$UP_KAFKA REDIS=127.0.0.1:$UP_REDIS

start_servers() {
  local port
  for port in $(seq "$FIRST_PORT" "$DELAY_PORT"); do free_port "the benchmark" "$port" FIRST_PORT; done
  find_servers
  up_postgres
  printf '%s\n' "shared_preload_libraries = pg_stat_statements" "track_commit_timestamp = on" >>"$UP_DATA/postgres/postgresql.conf"
  stop postgres INT 2>/dev/null
  up_postgres
  start delay "${PROGRAMS:?}/load" delay "127.0.0.1:$DELAY_PORT" "127.0.0.1:$UP_POSTGRES"
  wait_for delay listens "$DELAY_PORT"
  start redis redis-server --bind 127.0.0.1 --port "$UP_REDIS" --dir "$UP_DATA" --save ''
  wait_for redis listens "$UP_REDIS"
  up_kafka
}

# Their data is discarded, so none needs to save it.
stop_servers() {
  stop kafka KILL
  stop delay
  stop redis
  stop postgres QUIT
} 2>/dev/null
