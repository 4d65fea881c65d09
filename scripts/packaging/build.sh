# shellcheck shell=bash
# The steps of scripts/release that build files into $DIST.

VERSION=$(sed -n 's/^version = "\(.*\)"$/\1/p' Cargo.toml)
ARCHIVE=malote-$VERSION-$(uname -m)-$(uname | tr '[:upper:]' '[:lower:]')
# Linux has a second build, which needs no shared library. The packages for pip and npm contain it.
PORTABLE=$ARCHIVE$([ "$(uname)" = Darwin ] || echo -static)
STATIC=(-C target-feature=+crt-static)
COMMAND=(--locked --package malote-cli --features kafka-tls-vendored)
# That of Debian 12.
NEWEST_GLIBC=2.36
OLDEST_MACOS=11

# needs FILE STEP
needs() { [ -e "$1" ] || die "$1 is missing; run first: scripts/release $2"; }

checksum() { if has sha256sum; then sha256sum "$@"; else shasum -a 256 "$@"; fi; }

build_crates() {
  local crates=(crates/*) crate
  [ -z "$(git status --porcelain)" ] || say "warning: the files include uncommitted changes"
  # `make check` compiles every package, and try-crates those of a service.
  cargo package "${crates[@]/#crates\//--package=}" --quiet --locked --allow-dirty --no-verify
  rm -f "$DIST"/*.crate
  for crate in "${crates[@]#crates/}"; do
    cp "$(target_dir)/package/$crate-$VERSION.crate" "$DIST"
  done
}

build_binary() {
  scripts/install jq
  third_party_notices >"$TMPDIR/THIRD-PARTY-NOTICES"
  rm -f "$DIST"/malote-[0-9]*.tar.gz
  archive_command "$ARCHIVE"
  [ "$PORTABLE" = "$ARCHIVE" ] || archive_command "$PORTABLE" "${STATIC[@]}"
}

# archive_command NAME [RUSTC-ARGUMENT…]: the arguments apply to the last crate only, so both builds share all others.
archive_command() {
  local binary=${MALOTE_BINARY:-} folder=$TMPDIR/$1
  if [ -n "$binary" ]; then
    say "packaging $binary instead of building the command"
  else
    # In its own folder, because static zlib would make `make bench` and this step invalidate each other's builds.
    MACOSX_DEPLOYMENT_TARGET=$OLDEST_MACOS.0 LIBZ_SYS_STATIC=1 \
      cargo rustc --release "${COMMAND[@]}" --bin malote --target-dir "$(target_dir)/static" -- "${@:2}"
    binary=$(target_dir)/static/release/malote
  fi
  check_binary "$binary"
  mkdir -p "$folder"
  install -m 755 "$binary" "$folder/malote"
  install -m 644 LICENSE-APACHE LICENSE-MIT "$TMPDIR/THIRD-PARTY-NOTICES" "$folder"
  if [ $# -gt 1 ]; then
    is_static "$binary" || die "$binary is not linked statically"
    echo $'
======== GNU C Library (LGPL-2.1-or-later)

It is linked in unchanged. To use another, build malote from its source.' \
      >>"$folder/THIRD-PARTY-NOTICES"
    cp /usr/share/common-licenses/LGPL-2.1 "$folder/LICENSE-GLIBC" || say "warning: add the text of glibc's licence to $1"
  fi
  write_archive "$1" "$DIST/$1.tar.gz"
}

# A dynamically linked program names its loader in its first page.
is_static() { [ "$(uname)" = Linux ] && ! grep -qaE '/ld(-linux|-musl|64)' <(head -c 4096 "$1"); }

# write_archive FOLDER FILE: archives $TMPDIR/FOLDER; reproducibly with GNU tar.
write_archive() {
  local options=(--sort=name --owner=0 --group=0 --mtime="@$(commit_time)")
  [ "$(uname)" != Darwin ] || options=(--uid 0 --gid 0 --no-mac-metadata)
  tar --create "${options[@]}" --file - --directory "$TMPDIR" "$1" | gzip --no-name >"$2"
}

# unpack_command NAME: into $TMPDIR/NAME.
unpack_command() {
  needs "$DIST/$1.tar.gz" binary
  tar -x -z -f "$DIST/$1.tar.gz" -C "$TMPDIR"
}

# Fails unless the binary is of this version, and needs nothing that a minimal Debian 12, or macOS, lacks.
check_binary() {
  local libraries glibc
  [ "$("$1" --version)" = "malote $VERSION" ] || die "$1 is not malote $VERSION"
  if [ "$(uname)" = Darwin ]; then
    ! otool -L "$1" | tail -n +2 | grep -vE '^[[:space:]]*/(usr/lib|System)/' || die "$1 needs these shared libraries"
    return
  fi
  ! is_static "$1" || return 0
  libraries=$(objdump -p "$1" | awk '$1 == "NEEDED" && $2 !~ /^(libc\.|libm\.|libgcc_s\.|ld-linux)/ { printf " %s", $2 }')
  [ -z "$libraries" ] ||
    die "$1 needs shared libraries:$libraries. Build it with LIBZ_SYS_STATIC=1 and the feature kafka-tls-vendored"
  glibc=$(required_glibc "$1")
  printf '%s\n' "$glibc" $NEWEST_GLIBC | sort --version-sort --check=quiet ||
    die "$1 needs glibc $glibc, and Debian 12 has $NEWEST_GLIBC. Build the release on Debian 12"
}

required_glibc() { objdump -p "$1" | sed -n 's/.* GLIBC_\([0-9.]*\)$/\1/p' | sort --version-sort | tail -n 1; }

commit_time() { git log -1 --format=%ct; }

# The licence files of all that is linked into the command, including the C libraries within crates. Each text appears once.
third_party_notices() {
  local package licence folder file sum seen=$TMPDIR/seen-licences
  rm -rf "$seen"
  mkdir "$seen"
  echo "The malote command contains the Rust standard library (MIT OR Apache-2.0) and the following software."
  linked_crates | while IFS=$'\t' read -r package licence folder; do
    printf '\n======== %s (%s)\n' "$package" "$licence"
    find "$folder" -maxdepth 3 -type f \( -iname 'licen[sc]e*' -o -iname 'copying*' -o -iname 'copyright*' -o -iname 'notice*' \) ! -name '*.rs' |
      LC_ALL=C sort | while read -r file; do
      file=${file#"$folder"/}
      sum=$(checksum <"$folder/$file")
      if [ -e "$seen/$sum" ]; then
        printf '\n-------- %s: see %s\n' "$file" "$(<"$seen/$sum")"
      else
        echo "$file of $package" >"$seen/$sum"
        printf '\n-------- %s\n\n' "$file"
        cat "$folder/$file"
      fi
    done
  done
}

# Name with version, licence and source folder of each. OpenSSL's source is a build dependency.
linked_crates() {
  cargo tree --quiet "${COMMAND[@]}" --edges normal,no-proc-macro --prefix none | cut -d ' ' -f 1,2 >"$TMPDIR/linked"
  cargo metadata --quiet --locked --format-version 1 --all-features --filter-platform host-tuple |
    jq --raw-output --rawfile linked "$TMPDIR/linked" '
      .packages[] | select(.source) | "\(.name) v\(.version)" as $package
      | select(.name == "openssl-src" or ($package | IN($linked | split("\n")[])))
      | [$package, .license // "see its files", (.manifest_path | rtrimstr("/Cargo.toml"))] | @tsv'
}

# A pre-release sorts before its release with a tilde.
deb_version() { tr - '~' <<<"$VERSION"; }

deb_file() { echo "$DIST/malote_$(deb_version)_$(dpkg --print-architecture).deb"; }

build_deb() {
  local root=$TMPDIR/deb maintainer
  unpack_command "$ARCHIVE"
  maintainer="${DEBFULLNAME:-$(git log -1 --format=%an)} <${DEBEMAIL:-$(git log -1 --format=%ae)}>"
  deb_contents "$TMPDIR/$ARCHIVE" "$root" "$maintainer"
  deb_control "$root" "$maintainer"
  rm -f "$DIST"/*.deb
  SOURCE_DATE_EPOCH=$(commit_time) dpkg-deb --root-owner-group -Zxz -z3 --build "$root" "$(deb_file)" >/dev/null
}

# deb_contents UNPACKED-ARCHIVE ROOT MAINTAINER
deb_contents() {
  local malote=$1/malote share=$2/usr/share
  install -D -m 755 "$malote" "$2/usr/bin/malote"
  install -D -m 644 -t "$2/lib/systemd/system" deploy/systemd/malote-relay.service
  install -D -m 644 -t "$2/etc/malote" deploy/debian/malote.toml
  install -m 600 deploy/debian/relay.env "$2/etc/malote"
  install -D -m 644 deploy/debian/lintian-overrides "$share/lintian/overrides/malote"

  "$malote" man "$share/man/man1"
  mkdir -p "$share"/{bash-completion/completions,zsh/vendor-completions,fish/vendor_completions.d,doc/malote}
  "$malote" completions bash >"$share/bash-completion/completions/malote"
  "$malote" completions zsh >"$share/zsh/vendor-completions/_malote"
  "$malote" completions fish >"$share/fish/vendor_completions.d/malote.fish"

  local doc=$share/doc/malote
  cp "$1/THIRD-PARTY-NOTICES" "$doc"
  cp CHANGELOG.md "$doc/NEWS"
  cat - LICENSE-MIT >"$doc/copyright" <<END
malote is licensed under Apache-2.0 (/usr/share/common-licenses/Apache-2.0) or
MIT (below), at your option. THIRD-PARTY-NOTICES.gz has the licences of the
libraries that it contains.

END
  printf 'malote (%s) unstable; urgency=medium\n\n  * See NEWS.gz.\n\n -- %s  %s\n' \
    "$(deb_version)" "$3" "$(date --utc --rfc-email --date "@$(commit_time)")" >"$doc/changelog"
  gzip --best --no-name "$share"/man/man1/* "$doc"/{THIRD-PARTY-NOTICES,NEWS,changelog}
}

# deb_control ROOT MAINTAINER
deb_control() {
  local control glibc
  control=$(<deploy/debian/control)
  control=${control/'{version}'/"$(deb_version)"}
  control=${control/'{architecture}'/"$(dpkg --print-architecture)"}
  control=${control/'{maintainer}'/"$2"}
  control=${control/'{size}'/"$(du -sk "$1" | cut -f 1)"}
  glibc=$(required_glibc "$1/usr/bin/malote")
  control=${control/'{glibc}'/"${glibc:-$NEWEST_GLIBC}"}
  install -D -m 755 -t "$1/DEBIAN" deploy/debian/{postinst,prerm,postrm}
  (
    cd "$1" || exit
    echo "$control" >DEBIAN/control
    printf '/%s\n' etc/malote/* >DEBIAN/conffiles
    find lib usr -type f | LC_ALL=C sort | xargs md5sum >DEBIAN/md5sums
  )
}

write_checksums() (
  cd "$DIST" || exit
  checksum malote* >SHA256SUMS
)
