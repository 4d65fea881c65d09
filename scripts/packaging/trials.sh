# shellcheck shell=bash
# The steps of scripts/release that use its files as a user would, outside the checkout.

# --- the library ---------------------------------------------------------------

try_crates() {
  local crate folder patches=$'\n[patch.crates-io]'
  needs "$DIST/malote-$VERSION.crate" crates
  # Files in a .crate have a fixed time, so Cargo notices a change only by the folder's name.
  folder=$CACHE/crates/$(cat "$DIST"/*.crate | cksum | cut -d ' ' -f 1)
  [ -d "$folder" ] || rm -rf "$CACHE/crates"
  mkdir -p "$folder"
  for crate in "$DIST"/*.crate; do
    tar -x -z -f "$crate" -C "$folder"
  done
  for crate in malote malote-core malote-sqlite; do
    patches+=$'\n'"$crate = { path = \"$folder/$crate-$VERSION\" }"
  done
  first_service from-crates "version = \"=$VERSION\"" "$patches"
}

try_git() {
  local source
  source="git = \"file://$PWD\", rev = \"$(git rev-parse HEAD)\""
  [ -z "$(git status --porcelain)" ] || say "warning: this trial does not see uncommitted changes"
  add_to_project "$TMPDIR/defaults" "$(sqlx_line 0.9)" "malote = { $source }"
  say "the default features resolve beside the current sqlx"
  add_to_project "$TMPDIR/older" "$(sqlx_line 0.8)" "$(dependencies_of docs/installing.md | with_source "$source")"
  say "the PostgreSQL features resolve beside sqlx 0.8"
  first_service from-git "$source" ""
}

sqlx_line() { echo "sqlx = { version = \"$1\", features = [\"runtime-tokio\", \"postgres\", \"uuid\", \"chrono\"] }"; }

# code_blocks LANGUAGE PAGE
code_blocks() { awk -v fence='```' -v language="$1" '$0 == fence { inside = 0 } inside; $0 == fence language { inside = 1 }' "$2"; }

dependencies_of() { code_blocks toml "$1" | grep -E '^[a-z_-]+ = '; }

# Prints malote's dependency line with another source.
with_source() { grep '^malote = ' | sed -E "s#(path|git) = \"[^\"]*\"(, (rev|tag) = \"[^\"]*\")?#$1#"; }

# add_to_project FOLDER DEPENDENCIES MALOTE: locks the newest versions of a project's dependencies, then adds malote.
add_to_project() {
  mkdir -p "$1/src"
  [ -e "$1/src/main.rs" ] || echo 'fn main() {}' >"$1/src/main.rs"
  printf '[package]\nname = "%s"\nedition = "2024"\n\n[workspace]\n\n[dependencies]\n%s\n' "${1##*/}" "$2" >"$1/Cargo.toml"
  (cd "$1" && cargo generate-lockfile --quiet)
  echo "$3" >>"$1/Cargo.toml"
  (cd "$1" && cargo update --quiet --workspace)
}

# first_service NAME SOURCE PATCHES: builds and runs the program of the section "A first service", with its dependencies.
first_service() {
  local project=$CACHE/$1 section=$TMPDIR/first-service.md
  awk '/^## / { inside = $0 == "## A first service" } inside' docs/clients/rust.md >"$section"
  add_to_project "$project" "$(dependencies_of "$section" | grep -v '^malote = ')" "$(dependencies_of "$section" | with_source "$2")$3"
  code_blocks rust "$section" >"$TMPDIR/main.rs"
  cmp -s "$TMPDIR/main.rs" "$project/src/main.rs" || cp "$TMPDIR/main.rs" "$project/src"
  (cd "$project" && CARGO_PROFILE_DEV_DEBUG=false CARGO_INCREMENTAL=0 cargo build --locked --target-dir "$CACHE/target")

  mkdir -p "$TMPDIR/$1"
  : >"$UP_DATA/bookshop.log"
  (cd "$TMPDIR/$1" && start bookshop "$CACHE/target/debug/$1")
  wait_for bookshop mailed_twice
  stop bookshop
  say "the first service runs: $(head -n 1 "$UP_DATA/bookshop.log")"
}

# With one idempotency key.
mailed_twice() { uniq -d "$UP_DATA/bookshop.log" | grep '^mail to ada@example.org'; }

# --- the command -----------------------------------------------------------------

try_binary() {
  needs "$DIST/$ARCHIVE.tar.gz" binary
  clean_root
  tar --extract --file "$DIST/$ARCHIVE.tar.gz" --directory "$ROOT/opt"
  in_root "/opt/$ARCHIVE/malote" migrate --store /tmp/shop.db
  in_root "/opt/$ARCHIVE/malote" --version
}

try_static() {
  local url
  scripts/install postgres openssl python
  find_servers
  find_node
  unpack_command "$PORTABLE"
  ROOT=$TMPDIR/$PORTABLE
  make_certificates
  start_postgres_with_tls
  mkdir "$ROOT/etc"
  cp "$TMPDIR/ca.crt" "$ROOT"
  echo '127.0.0.1 db.test' >"$ROOT/etc/hosts"
  # as on a desktop; it would fail if the command followed this
  echo 'hosts: mdns4_minimal' >"$ROOT/etc/nsswitch.conf"
  url="postgres://postgres@db.test:$UP_POSTGRES/postgres?sslmode=verify-full&sslrootcert=/ca.crt"
  in_root /malote migrate --store "$url"
  in_root /malote status --store "$url"
  { in_root /malote status --store "${url/db.test/127.0.0.1}" 2>&1 || true; } | grep -i certificate ||
    die "the command accepted a certificate for another host"
  stop postgres INT
  rm -r "$UP_DATA/postgres"

  packaging_python -m pip install --quiet --disable-pip-version-check --no-index --no-deps --platform "musllinux_1_1_$(uname -m)" \
    --target "$ROOT/pip" "$DIST"/malote_cli-*.whl
  in_root /pip/bin/malote --version
  mkdir "$ROOT/npm"
  (cd "$ROOT/npm" && echo '{}' >package.json &&
    npm install --loglevel error --offline --no-audit --no-fund --libc musl --save-optional "$DIST/malote-cli-$(npm_platform)-$VERSION.tgz")
  in_root "/npm/node_modules/malote-cli-$(npm_platform)/malote" --version
}

start_postgres_with_tls() {
  UP_POSTGRES=$(unused_port)
  up_postgres
  install -o postgres -m 600 "$TMPDIR/broker.pem" "$UP_DATA/postgres/server.key"
  install -o postgres -m 600 "$TMPDIR/broker.crt" "$UP_DATA/postgres/server.crt"
  sql 'ALTER SYSTEM SET ssl = on'
  stop postgres INT
  up_postgres
}

try_quick_starts() { DIST=$DIST scripts/quick-starts; }

try_deb() {
  needs "$(deb_file)" deb
  scripts/install postgres kafka kcat openssl
  find_servers
  clean_root
  install_deb
  start_postgres_with_outbox
  start_kafka_with_tls
  configure_relay

  start_relay
  # The relay may log the error and exit between two polls.
  wait_for relay rejected_certificate 2>/dev/null || rejected_certificate ||
    die "the relay did not reject an untrusted certificate; it logged: $(tail -n 15 "$UP_DATA/relay.log")"
  stop relay
  ! all_published || die "the relay published to a broker whose certificate it does not trust"
  say "the relay rejects a broker with an untrusted certificate"

  cp "$TMPDIR/ca.crt" "$ROOT/usr/local/share/ca-certificates"
  in_root update-ca-certificates >/dev/null 2>&1
  start_relay
  wait_for relay all_published
  wait_for relay in_root malote relay ready --http "127.0.0.1:$RELAY_HTTP"
  stop relay
  local records
  records=$(within 60 kcat -C -q -e -b "127.0.0.1:$UP_KAFKA" -t order.placed.v1 -f '%s')
  [ "$records" = '{"n": 1}{"n": 2}{"n": 3}' ] || die "the topic does not hold the table's three rows, but: $records"
  say "the package relays a table over TLS with SCRAM: $records"

  in_root dpkg --purge malote >/dev/null
  [ ! -e "$ROOT/etc/malote" ] || die "purging the package left /etc/malote"
}

# Makes $ROOT a new copy of a minimal Debian 12, with the package's dependencies and no toolchain.
clean_root() {
  local base=$CACHE/debian-12 mirror
  ROOT=$CACHE/root
  if [ ! -d "$base" ]; then
    scripts/install debootstrap
    mirror=${MALOTE_DEBIAN_MIRROR:-$(apt_mirror)}
    [ -n "$mirror" ] || die "apt knows no Debian mirror: run apt-get update, or set MALOTE_DEBIAN_MIRROR"
    say "installing Debian 12 into $base"
    rm -rf "$base.partial"
    # In a mount namespace, so that an interrupted run leaves nothing mounted.
    unshare --mount debootstrap --variant=minbase --include=adduser,ca-certificates bookworm "$base.partial" "$mirror" \
      >"$CACHE/debootstrap.log" 2>&1 || die "debootstrap failed; see $CACHE/debootstrap.log"
    rm -f "$base.partial"/var/cache/apt/archives/*.deb
    echo '127.0.0.1 localhost' >"$base.partial/etc/hosts"
    mv "$base.partial" "$base"
  fi
  rm -rf "$ROOT"
  cp -a "$base" "$ROOT"
}

# shellcheck disable=SC2016 # apt expands it
apt_mirror() { apt-get indextargets --format '$(REPO_URI)' 'Identifier: Packages' 'Label: Debian' | sed -n 1p; }

in_root() { env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin chroot "$ROOT" "$@"; }

install_deb() {
  local file
  cp "$(deb_file)" "$ROOT/tmp/malote.deb"
  in_root dpkg --install /tmp/malote.deb >/dev/null
  for file in man/man1/malote-relay-run.1.gz bash-completion/completions/malote doc/malote/THIRD-PARTY-NOTICES.gz; do
    [ -s "$ROOT/usr/share/$file" ] || die "the package lacks /usr/share/$file"
  done
  [ -z "$(find "$ROOT/etc/systemd" -name 'malote*')" ] || die "installing the package enabled the relay"
}

# Below the ephemeral range, so that no outgoing connection takes it.
unused_port() {
  local port
  while port=$((20000 + RANDOM % 10000)) && listens $port; do :; done
  echo $port
}

sql() { psql -X -q -A -t -v ON_ERROR_STOP=1 "postgres://postgres@127.0.0.1:$UP_POSTGRES/postgres" -c "$1"; }

start_postgres_with_outbox() {
  UP_POSTGRES=$(unused_port)
  up_postgres
  sql "CREATE TABLE outbox (
         id uuid PRIMARY KEY DEFAULT gen_random_uuid(), aggregate_id text NOT NULL, event_type text NOT NULL,
         payload jsonb NOT NULL, created_at timestamptz NOT NULL DEFAULT clock_timestamp(), published_at timestamptz);
       INSERT INTO outbox (aggregate_id, event_type, payload, created_at)
         SELECT '17', 'order.placed.v1', jsonb_build_object('n', n), now() + n * interval '1 ms' FROM generate_series(1, 3) n;
       CREATE ROLE relay LOGIN;
       GRANT SELECT, UPDATE ON outbox TO relay"
}

all_published() { [ "$(sql 'SELECT bool_and(published_at IS NOT NULL) FROM outbox')" = t ]; }

# The relay gets the listener with TLS and SCRAM; the plain one is for reading the topic.
start_kafka_with_tls() {
  local config=$TMPDIR/kafka.properties controller
  local java=(java -Xmx512m -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=warn "-Djava.io.tmpdir=$TMPDIR"
    -cp "${MALOTE_KAFKA_LIBS:-dev/kafka/target/libs}/*")
  UP_KAFKA=$(unused_port) KAFKA_TLS=$(unused_port) controller=$(unused_port)
  say "starting Kafka"
  make_certificates
  cat crates/malote-testkit/src/servers/kafka.properties - <<END |
listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller},SASL_SSL://127.0.0.1:$KAFKA_TLS
advertised.listeners=PLAINTEXT://127.0.0.1:{port},SASL_SSL://localhost:$KAFKA_TLS
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL
sasl.enabled.mechanisms=SCRAM-SHA-512
listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
ssl.keystore.type=PEM
ssl.keystore.location=$TMPDIR/broker.pem
END
    sed "s|{port}|$UP_KAFKA|; s|{controller}|$controller|; s|{data}|$TMPDIR/kafka|" >"$config"
  "${java[@]}" kafka.tools.StorageTool format --cluster-id bWFsb3RlLXRlc3Qtbm9kZQ --config "$config" \
    --add-scram 'SCRAM-SHA-512=[name=relay,password=trial-secret]' >/dev/null
  start kafka "${java[@]}" kafka.Kafka "$config"
  wait_for kafka kafka_answers "$UP_KAFKA"
}

# ca.crt, and broker.pem with the key and a certificate for localhost and db.test.
make_certificates() (
  cd "$TMPDIR" || exit
  certificate() {
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 1 "$@" 2>openssl.log || die "$(<openssl.log)"
  }
  certificate -subj '/CN=malote trial CA' -keyout ca.key -out ca.crt
  certificate -subj /CN=localhost -CA ca.crt -CAkey ca.key -keyout broker.key -out broker.crt \
    -addext subjectAltName=DNS:localhost,DNS:db.test -addext basicConstraints=CA:FALSE
  cat broker.key broker.crt >broker.pem
)

# Edits the installed files as their comments say, so that the examples in them are tested.
configure_relay() {
  RELAY_HTTP=$(unused_port)
  sed -i -E "s/^#([[a-z])/\1/; s/kafka.example.org:9093/localhost:$KAFKA_TLS/; s/:9464/:$RELAY_HTTP/
    s|db.example.org:5432/shop[?]sslmode=verify-full|127.0.0.1:$UP_POSTGRES/postgres|" "$ROOT/etc/malote/malote.toml"
  sed -i -E "s/^#(.*_PASSWORD)=.*/\1=trial-secret/" "$ROOT/etc/malote/relay.env"
}

unit_setting() { sed -n "s/^$1=//p" "$ROOT/lib/systemd/system/malote-relay.service"; }

# With the unit's user, folder, environment and command. systemd does not run in a chroot, so its sandbox is not applied.
start_relay() {
  : >"$UP_DATA/relay.log"
  # shellcheck disable=SC2046 # one word a variable or an argument
  start relay env -i $(grep '^[A-Z]' "$ROOT$(unit_setting EnvironmentFile)") \
    "$(command -v chroot)" --userspec "$(unit_setting User)" "$ROOT" \
    /usr/bin/env --chdir "$(unit_setting WorkingDirectory)" $(unit_setting ExecStart)
}

rejected_certificate() { grep -q 'certificate verify failed' "$UP_DATA/relay.log"; }
