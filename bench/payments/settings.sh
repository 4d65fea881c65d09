# shellcheck shell=bash
# The benchmark's variables, as in ../README.md, and its folders. Sourced from the repository's root, after scripts/lib.sh.

: "${CONTESTANTS:=malote-ordinary-postgres malote-0.4.0 malote-ordinary malote-publish-in polling polling-wake restate dbos floor malote-postgres malote batched}"
: "${CASES:=1 16 64 256 1024 rate100 delay16 hot64 large64}"
: "${ROUNDS:=5}" "${LENGTH:=15}" "${WARM_UP:=5}" "${BROKER_WARM_UP:=60}" "${LARGE_ROWS:=5000000}" "${FIRST_PORT:=26000}"

RESTATE_VERSION=1.8.1
export RESTATE_SERVER PROGRAMS RESULTS
RESTATE_SERVER=$(target_dir)/tools/restate-server-$RESTATE_VERSION/restate-server
PROGRAMS=$(target_dir)/peers/payments
RESULTS=$(target_dir)/bench/payments

# A contestant is NAME or NAME=PATH, followed by any number of ,VARIABLE=VALUE.
name_of() { echo "${1%%[=,]*}"; }

# The contestant without its path.
label_of() { echo "$(name_of "$1")${1#"${1%%,*}"}"; }

role_of() {
  case ${1%%,*} in
    malote | malote-postgres | malote-ordinary | malote-ordinary-postgres | malote-publish-in | ?*=?*) echo malote ;;
    malote-0.4.0) echo release ;;
    polling | batched | restate | dbos) echo peer ;;
    polling-wake) echo variant ;;
    floor) echo floor ;;
    *) return 1 ;;
  esac
}

# variable_of CONTESTANT NAME: the value that the contestant gives the variable, if any.
variable_of() { tr , '\n' <<<"$1" | sed -n "2,\$s/^$2=//p"; }

uses_log() { [[ $(name_of "$1") =~ -postgres$|-publish-in$|^malote-0\.4\.0$ ]]; }

# Prints whether the contestant handles messages in batches: true or false.
batches_of() {
  local own
  own=$(variable_of "$1" MALOTE_BATCHES)
  case $(role_of "$1"):$(name_of "$1") in
    malote:*-ordinary* | malote:*-publish-in) echo "${own:-false}" ;;
    malote:* | peer:batched) echo "${own:-true}" ;;
    *) echo false ;;
  esac
}

# With CASES=headline, each contestant runs only the cases of its table in docs/performance.md.
cases_of() {
  case $CASES:$(batches_of "$1"):$(name_of "$1") in
    headline:true:*) echo 16 64 ;;
    headline:*:floor | headline:*-publish-in) ;;
    headline:*) echo 1 16 64 rate100 ;;
    *) echo "$CASES" ;;
  esac
}

program_of() {
  local head=${1%%,*}
  case $head in
    *=*) absolute "${head#*=}" ;;
    malote | malote-postgres | malote-ordinary | malote-ordinary-postgres | malote-publish-in) absolute "${PAYMENTS:-$(target_dir)/release/payments}" ;;
    polling-wake) echo "$PROGRAMS/polling" ;;
    *) echo "$PROGRAMS/$head" ;;
  esac
}

check_settings() {
  local word labels=' '
  for word in $CONTESTANTS; do
    role_of "$word" >/dev/null || die "unknown contestant $word: see bench/README.md"
    [[ $word =~ ^[^,]+(,[A-Za-z_][A-Za-z0-9_]*=[^,]*)*$ ]] || die "$word: each comma must be followed by VARIABLE=VALUE"
    [[ ${word%%,*} != *=* ]] || ! role_of "$(name_of "$word")" >/dev/null || die "$word: that name is taken"
    [[ $labels != *" $(label_of "$word") "* ]] || die "$word is named twice"
    labels+="$(label_of "$word") "
  done
  for word in $CASES; do
    [[ $CASES = headline || $word =~ ^(hot|large|delay|rate)?[1-9][0-9]{0,3}$ ]] ||
      die "unknown case $word: use 1 to 9999, as in 64, hot64, large64, delay16 or rate100; or only headline"
  done
  for word in ROUNDS LENGTH LARGE_ROWS FIRST_PORT; do
    [[ ${!word} =~ ^[1-9][0-9]*$ ]] || die "$word must be a whole number above 0"
  done
  for word in WARM_UP BROKER_WARM_UP; do
    [[ ${!word} =~ ^[0-9]+$ ]] || die "$word must be a whole number"
  done
}
