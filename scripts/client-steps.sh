# shellcheck shell=bash
# Shared by scripts/clients, scripts/compatibility/clients and clients/*/check. Sourced after lib.sh.

# The running script, which starts itself again for each step. A script in a subfolder sets its own path.
SCRIPT=scripts/${0##*/}
CLIENTS=$(target_dir)/clients
# shellcheck disable=SC2034
SUITE_BIN=$CLIENTS/conformance/venv/bin

# Each module is compiled once, at its first import, and not into the checkout.
export PYTHONPYCACHEPREFIX=$CLIENTS/pycache
unset PYTHONDONTWRITEBYTECODE
# Without debug information, a link is quicker.
export GOFLAGS="${GOFLAGS:-} -buildvcs=false -ldflags=-w"
# Go's tools, staticcheck and tsc spend up to a third of their time on collecting garbage.
export GOGC=${GOGC:-400}

# --- installation and builds, in the checkout or in a release's files --------

# install_python VENV REQUIREMENTS
install_python() {
  ! cmp -s "$2" "$1/requirements.txt" || return 0
  install_requirements "$1" --requirement "$2"
  cp "$2" "$1/requirements.txt"
}

# install_node FOLDER
install_node() {
  ! cmp -s "$1/package-lock.json" "$1/node_modules/.installed" || return 0
  npm ci --prefix "$1" --ignore-scripts --prefer-offline --no-audit --no-fund --loglevel error
  cp "$1/package-lock.json" "$1/node_modules/.installed"
}

# install_jdbc FOLDER: PostgreSQL's driver for Java, as postgresql.jar. Maven is slow to start, so it runs only once.
install_jdbc() {
  local version=42.7.15
  [ -e "$CLIENTS/java/postgresql-$version.jar" ] || mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy \
    -Dartifact=org.postgresql:postgresql:$version -DoutputDirectory="$CLIENTS/java"
  cp "$CLIENTS/java/postgresql-$version.jar" "$1/postgresql.jar"
}

# build_java ADAPTER [MAVEN-ARGUMENT…]: the jars of the conformance application, with that adapter's dependencies.
build_java() {
  local out=$CLIENTS/java/$1
  rm -rf "$out"
  maven --file clients/java --activate-profiles conformance package -Dmaven.test.skip -DoutputDirectory="$out" "${@:2}"
  cp clients/java/conformance/target/conformance-*.jar "$out"
}

# generate_prisma FOLDER
generate_prisma() (
  cd "$1/test/prisma" || exit
  # Prisma's command sends telemetry, and downloads an engine that `generate` does not use.
  # The variables prevent both; where possible, it also has no network.
  generate=(env CHECKPOINT_DISABLE=1 PRISMA_SCHEMA_ENGINE_BINARY=/usr/bin/false node_modules/.bin/prisma generate --no-hints)
  ! unshare --map-root-user --net true 2>/dev/null || generate=(unshare --map-root-user --net "${generate[@]}")
  "${generate[@]}" >/dev/null
)

# compile_typescript FOLDER [OPTION…]: the library, its tests and its conformance application.
compile_typescript() (
  cd "$1" || exit
  rm -rf build dist copies
  node_modules/.bin/tsc -p src "${@:2}"
  node_modules/.bin/tsc "${@:2}"
)

# Sets STATICCHECK. It reads only the Go release that built it, so neither one on PATH nor a prebuilt one is used.
install_staticcheck() {
  STATICCHECK=$(target_dir)/tools/staticcheck-0.8.2/bin/staticcheck
  [ -x "$STATICCHECK" ] || GOBIN=${STATICCHECK%/*} go install honnef.co/go/tools/cmd/staticcheck@v0.8.2
}

# use_go_library FOLDER: makes that module use today's library. By any other path, Go would compile and analyse it again.
use_go_library() { go mod edit -C "$1" -replace "malote.invalid/malote=$PWD/clients/go"; }

# build_client LANGUAGE: today's library and conformance application. The language `sql` is the suite.
build_client() {
  # scripts/clients sets this once it has built them, and then uses them in steps that overlap
  [ -z "${CLIENTS_ARE_BUILT:-}" ] || return 0
  case $1 in
    sql) install_python "$CLIENTS/conformance/venv" clients/conformance/requirements.txt ;;
    python) install_python "$CLIENTS/python/venv" clients/python/requirements.txt ;;
    typescript)
      install_node clients/typescript
      install_node clients/typescript/test/prisma
      generate_prisma clients/typescript
      compile_typescript clients/typescript
      ;;
    go) go build -C clients/go -o "$CLIENTS/go/conformance" ./conformance ;;
    java) build_java jpa ;;
  esac
}

# --- running -----------------------------------------------------------------

# with_postgres ARGUMENT…: sets MALOTE, and runs the script again beside a server unless MALOTE_TEST_POSTGRES names one.
with_postgres() {
  find_servers
  if [ -z "${MALOTE:-}" ]; then
    . scripts/tiers.sh
    build_programs
    MALOTE=$(target_dir)/debug/malote
  fi
  has "$MALOTE" || die "MALOTE is not a program: $MALOTE"
  MALOTE=$(absolute "$(command -v "$MALOTE")")
  CARGO_TARGET_DIR=$(target_dir)
  export MALOTE CARGO_TARGET_DIR
  own_tmp
  [ -z "${MALOTE_TEST_POSTGRES:-}" ] || return 0

  local launcher
  launcher=$(dirname "$MALOTE")/malote-servers
  # inside a run, malote-servers has already failed to provide a server
  [ -x "$launcher" ] && [ -z "${MALOTE_TEST_RUN:-}" ] || die "needs PostgreSQL; set MALOTE_TEST_POSTGRES"
  "$launcher" run --without redis --without kafka -- "$SCRIPT" "$@"
  exit
}

# adapters ROOT LANGUAGE: the first one runs every scenario for each commit.
adapters() { if [ "$2" = sql ]; then echo reference; else cat "$1/clients/$2/conformance/adapters"; fi; }

# suite ROOT VENV LANGUAGE ADAPTER [PYTEST-ARGUMENT…]
suite() (
  cd "$1/clients/conformance" || exit
  start="../$3/conformance/start $4"
  [ "$3" != sql ] || start="'$2/bin/python' -m reference.application"
  [ ! -e "../$3/conformance/without" ] || set -- "$@" --without="$(<"../$3/conformance/without")"
  "$2/bin/pytest" --maxfail 10 --start="$start" "${@:5}"
)

# run_steps: each line of the input is a function of the script, with its arguments. Steps run side by side, because
# most wait much of the time; more than six would use up PostgreSQL's connections. A failure stops no other step.
run_steps() {
  local jobs=$(($(processors) * 2))
  export FAILED_STEPS=$TMPDIR/failed
  xargs -L 1 -P "${MALOTE_TEST_JOBS:-$((jobs < 6 ? jobs : 6))}" "$SCRIPT" --step
}

# step FUNCTION ARGUMENT…: what `run_steps` starts. Prints the step's seconds and its output in one piece.
step() {
  local output status result=ok
  # Not within `||`, which would turn off `set -e` in the function.
  set +e
  output=$(
    set -e
    "$@" 2>&1 </dev/null
  )
  status=$?
  set -e
  if [ $status != 0 ]; then
    result=FAILED
    echo "$*" >>"$FAILED_STEPS"
  fi
  say "== $*: $result in $SECONDS s${output:+$'\n'}$output"
}

require_no_failure() { [ ! -e "$TMPDIR/failed" ] || die "failed: $(paste -s -d , "$TMPDIR/failed" | sed 's/,/, /g')"; }
