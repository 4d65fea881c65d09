# shellcheck shell=bash
# Builds and runs the tiers that tests/tiers.txt defines. Sourced after lib.sh.

TIERS=tests/tiers.txt

# The rules of that file, as "TIER PROGRAM PATTERN".
tier_rules() { awk '/^\[/ { tier = substr($1, 2, length($1) - 2) } /^[a-z*]/ { print tier, $1, $2 }' $TIERS; }

# Sets cargo's arguments for the library tier's programs. They have no Kafka, Redis or OTLP, which would double the build time.
library_build() {
  local program
  # test-support aligns the dependencies' features with those of `workspace_build`, which then reuses most of this build
  build=(--locked --no-default-features --features "malote/http,malote/metrics-prometheus,malote/schemars" --package test-support)
  targets=(--lib)
  binaries=(--package malote-testkit --bin malote-servers)
  servers=(--without redis --without kafka)
  for program in $(tier_rules | awk '$1 == "library" { print $2 }' | sort -u); do
    build+=(--package "${program%%::*}")
    [[ $program != *::* ]] || targets+=(--test "${program#*::}")
  done
}

# The same for every program, with all features.
workspace_build() {
  local tls
  tls=$(kafka_tls)
  build=(--locked --workspace ${tls:+"$tls"})
  targets=(--tests)
  binaries=(--bins)
  servers=()
  # librdkafka's makefile adds `-g -O2` whatever the profile, which triples its build time. CFLAGS would reach SQLite too.
  export GNUMAKEFLAGS='CPPFLAGS=-fPIC\ -I.'
}

# The runtime's tests take longest to compile, and need none of those features. So every tier takes them from the library's build,
RUNTIME=malote::runtime
runtime_build() {
  library_build
  targets=(--test "${RUNTIME#*::}")
}

# and the later tiers take all other programs from the workspace's.
others_build() {
  local program
  workspace_build
  targets=(--lib --bins)
  for program in $(tier_rules | awk -v runtime=$RUNTIME '$2 ~ /::[^\/]*$/ && $2 != runtime { print $2 }' | sort -u); do
    targets+=(--test "${program#*::}")
  done
}

# Builds the programs that tests start. With --examples they get the tests' features, and nothing is compiled twice.
build_programs() {
  [ -n "${build+set}" ] || workspace_build
  cargo build "${build[@]}" "${binaries[@]}" --examples
}

# Builds the test programs, and prints "PROGRAM <tab> EXECUTABLE <tab> FOLDER" for each. PROGRAM is nextest's binary ID.
test_programs() {
  cargo test "${build[@]}" "${targets[@]}" --no-run --message-format json-render-diagnostics \
    2> >(grep -v '^ *Executable ' >&2) | awk -v OFS='\t' '
    function field(name) { return match($0, "\"" name "\":\\[?\"[^\"]*") ? value(substr($0, RSTART, RLENGTH)) : "" }
    function value(text) { sub(/.*"/, "", text); return text }
    /"profile":[^}]*"test":true/ && /"executable":"/ {
      folder = manifest = field("manifest_path")
      sub(/\/Cargo.toml$/, "", folder)
      while ((getline line <manifest) > 0 && line !~ /^name = /) continue
      close(manifest)
      split(line, package, "\"")
      kind = field("kind")
      print package[2] (kind == "lib" ? "" : "::" (kind == "test" ? "" : kind "/") field("name")), field("executable"), folder
    }'
}

# list_tests PROGRAMS [--ignored]: prints "PROGRAM TEST TIER RULE" for each test, with its first matching rule, or `none`.
list_tests() {
  local program executable _
  while IFS=$'\t' read -r program executable _; do
    "$executable" --list --format terse "${@:2}" | sed -n "s|^\(.*\): test$|$program \1|p"
  done <"$1" | awk '
    NR == FNR { tier[NR] = $1; program[NR] = $2; pattern[NR] = $3; rules = NR; next }
    {
      for (i = 1; i <= rules; i++) if ((program[i] == $1 || program[i] == "*") && $2 ~ pattern[i]) break
      print $1, $2, (i > rules ? "none" : tier[i]), i
    }' <(tier_rules) -
}

# Without nextest: runs the tests in $TMPDIR/selected, one program after the other.
run_selected() {
  local program executable folder names status=0
  while IFS=$'\t' read -r program executable folder; do
    names=$(awk -v program="$program" '$1 == program { print $2 }' "$TMPDIR/selected")
    # shellcheck disable=SC2086 # one word a test
    [ -z "$names" ] || (cd "$folder" && CARGO_MANIFEST_DIR=$folder "$executable" --exact $names </dev/null) || status=1
  done <"$TMPDIR/programs"
  return $status
}

# run_tests --tier TIER
# run_tests [--test PROGRAM] [ARGUMENT…]
# Builds the tests, runs them beside their servers, and ends with the line "N passed, N failed, N skipped".
# The arguments are those of a test program: parts of names, --ignored, --exact.
run_tests() {
  local tier='' status=0 program name _
  case ${1:-} in
    --tier) tier=$2 && shift 2 ;;
    --test) targets=(--test "$2") && shift 2 ;;
  esac
  find_servers
  own_tmp
  test_programs >"$TMPDIR/programs"
  build_programs

  local runner=(cargo test "${build[@]}" "${targets[@]}" --no-fail-fast -- "$@")
  if [ -n "$tier" ]; then
    list_tests "$TMPDIR/programs" | awk -v tier="$tier" '$3 == tier' >"$TMPDIR/selected"
    [ -s "$TMPDIR/selected" ] || die "no test is in the tier $tier"
    runner=(bash -c "$(declare -f run_selected); run_selected")
  fi
  # Compiling nextest would take longer than it saves.
  if [ "${MALOTE_TEST_RUNNER:-}" != cargo ] && prebuilt_tool cargo-nextest 0.9.132; then
    runner=(cargo nextest run "${build[@]}" "${targets[@]}" --cargo-quiet --color never)
    [ -z "$tier" ] || while read -r program name _; do
      runner+=(--filterset "binary_id(=$program) & test(=$name)")
    done <"$TMPDIR/selected"
    runner+=(-- "$@")
  fi
  # More would only compete for the processors, and over eight would use up PostgreSQL's connections.
  local threads=$(($(processors) * 2))
  threads=$((threads < 8 ? threads : 8))
  export RUST_TEST_THREADS=${RUST_TEST_THREADS:-$threads}
  export NEXTEST_TEST_THREADS=${NEXTEST_TEST_THREADS:-$RUST_TEST_THREADS}

  # macOS allows 256 open files by default
  [ "$(ulimit -n)" = unlimited ] || [ "$(ulimit -n)" -ge 4096 ] || ulimit -Sn 4096 || true
  export MALOTE_TEST_SKIPPED=$TMPDIR/skipped
  : >"$MALOTE_TEST_SKIPPED"
  "$(target_dir)/debug/malote-servers" run ${servers[@]+"${servers[@]}"} -- "${runner[@]}" 2>&1 |
    tee "$TMPDIR/output" || status=$?
  sum_up "$status"
}

# sum_up STATUS: a test that lacks its server returns early, and the runner counts it as passed.
sum_up() {
  local status=$1 passed failed skipped
  read -r passed failed < <(awk '
    /^ *Summary \[/ { passed = failed = 0 }
    /^test result:|^ *Summary \[/ {
      for (i = 1; i < NF; i++) {
        if ($(i + 1) ~ /^passed/) passed += $i
        if ($(i + 1) ~ /^(failed|timed)/) failed += $i
      }
    }
    END { print passed + 0, failed + 0 }' "$TMPDIR/output")
  sort -u "$MALOTE_TEST_SKIPPED" >&2
  skipped=$(cut -d ' ' -f 2 "$MALOTE_TEST_SKIPPED" | sort -u | awk 'END { print NR }')
  # A test program that died left no count.
  [ "$status" = 0 ] || [ "$failed" -gt 0 ] || failed=1
  echo "$((passed - skipped)) passed, $failed failed, $skipped skipped"
  [ "$status" != 0 ] || [ "$passed" -gt 0 ] || die "no test has run"
  return "$status"
}
