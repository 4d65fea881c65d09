# shellcheck shell=bash
# Starts and stops a contestant, on the four ports after those of the servers; sourced by `measure`.

SERVICES=(payment fraud ledger notification)
# Otherwise a plan that was made for an empty table keeps its sequential scan while the table grows.
INDEX_SCANS='enable_seqscan=off&jit=off'

# address N: the contestant's Nth address, from 0. Payments are posted to the first.
address() { echo "127.0.0.1:$((FIRST_PORT + 4 + $1))"; }

request() { curl --noproxy '*' --fail --silent --max-time 10 "$@"; }

# launch CONTESTANT PROCESS [VARIABLE=VALUE…] -- COMMAND…: the contestant's own variables win. Nothing is inherited from
# the caller's environment, which could switch on telemetry or point a program at another server.
launch() {
  local process=$2 own defaults=()
  IFS=, read -ra own <<<"$1"
  shift 2
  while [ "$1" != -- ]; do
    defaults+=("$1")
    shift
  done
  start "$process" env -i STORE="$STORE" KAFKA="$KAFKA" REDIS="$REDIS" NOTICES="$NOTICES" "${defaults[@]}" "${own[@]:1}" "${@:2}"
}

wait_for_services() {
  local n
  for n in 0 1 2 3; do wait_for "${SERVICES[n]}" request "http://$(address $n)/ready" || return 1; done
}

start_malote() {
  local n publish_in=() store_options kafka_options transport
  [[ $(name_of "$1") != *-publish-in ]] || publish_in=(MALOTE_PUBLISH_IN=true)
  store_options=$(variable_of "$1" STORE_OPTIONS)
  kafka_options=$(variable_of "$1" KAFKA_OPTIONS)
  [[ $kafka_options = *partitions=* ]] || kafka_options="partitions=6${kafka_options:+&$kafka_options}"
  [[ $kafka_options = *compression.* ]] || kafka_options+="&compression.type=lz4"
  transport="kafka://$KAFKA?session.timeout.ms=10000&$kafka_options"
  ! uses_log "$1" || transport=${STORE/'{service}'/log}
  for n in 0 1 2 3; do
    launch "$1" "${SERVICES[n]}" MALOTE_HTTP="$(address $n)" MALOTE_STORE="$STORE${store_options:+&$store_options}" \
      MALOTE_TRANSPORT="$transport" MALOTE_DATA="$NOTICES" \
      MALOTE_FRAUD_APPROVE_PERCENT=100 MALOTE_BATCHES="$(batches_of "$1")" "${publish_in[@]}" -- "$(program_of "$1")" "${SERVICES[n]}"
  done
  wait_for_services
}

# start_outbox CONTESTANT [VARIABLE=VALUE…]
start_outbox() {
  local n
  for n in 0 1 2 3; do launch "$1" "${SERVICES[n]}" HTTP="$(address $n)" "${@:2}" -- "$(program_of "$1")" "${SERVICES[n]}"; done
  wait_for_services
}

start_restate() {
  sed "s|{data}|$UP_DATA/restate-data|; s|{ingress}|$(address 0)|; s|{admin}|$(address 2)|; s|{node}|$(address 3)|" \
    bench/payments/restate/server.toml >"$UP_DATA/restate.toml"
  launch "$1" restate -- "$RESTATE_SERVER" --no-logo --config-file "$UP_DATA/restate.toml"
  launch "$1" workflow HTTP="$(address 1)" -- "$(program_of "$1")"
  wait_for restate request "http://$(address 2)/deployments" -H 'Content-Type: application/json' -d "{\"uri\": \"http://$(address 1)\"}" &&
    wait_for restate request "http://$(address 0)/restate/health"
}

start_one_process() {
  launch "$1" workflow HTTP="$(address 0)" -- "$(program_of "$1")"
  wait_for workflow request "http://$(address 0)/ready"
}

start_contestant() {
  mkdir -p "$NOTICES"
  case $(name_of "$1") in
    polling) start_outbox "$1" ;;
    polling-wake) start_outbox "$1" WAKE=true STORE="$STORE&$INDEX_SCANS" ;;
    batched) start_outbox "$1" STORE="$STORE&$INDEX_SCANS" ;;
    restate) start_restate "$1" ;;
    dbos | floor) start_one_process "$1" ;;
    *) start_malote "$1" ;;
  esac
}

# stop_contestant [SIGNAL]
stop_contestant() {
  local process stopping=()
  for process in "${SERVICES[@]}" workflow; do
    stop "$process" "${1:-TERM}" &
    stopping+=($!)
  done
  stop restate KILL
  wait "${stopping[@]}"
  rm -rf "$NOTICES" "$UP_DATA/restate-data"
} 2>/dev/null

url_of() {
  if [ "$(name_of "$1")" = restate ]; then echo "http://$(address 0)/Payments/Pay/send"; else echo "http://$(address 0)/payment"; fi
}

# pids PROCESS…: joined by commas.
pids() {
  local process
  for process; do cut -d ' ' -f 1 "$UP_DATA/$process.pid"; done | paste -sd ,
}

# The processes whose CPU and memory count for a contestant, by kind.
processes_of() {
  case $(name_of "$1") in
    restate) echo "postgres=$(pids postgres) services=$(pids workflow) broker=$(pids restate)" ;;
    *-postgres | *-publish-in | malote-0.4.0) echo "postgres=$(pids postgres) services=$(pids "${SERVICES[@]}")" ;;
    dbos | floor) echo "postgres=$(pids postgres) services=$(pids workflow)" ;;
    *) echo "postgres=$(pids postgres) services=$(pids "${SERVICES[@]}") broker=$(pids kafka) redis=$(pids redis)" ;;
  esac
}
