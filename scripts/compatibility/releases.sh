# shellcheck shell=bash
# The releases that stay compatible. Sourced after lib.sh.

# VERSION:COMMIT, the newest first
# shellcheck disable=SC2034
RELEASES="0.6.0:56a8bfdf 0.5.0:cb83c6b1 0.4.0:f6798733 0.3.0:0a5b81b5 0.2.0:94dd2109 0.1.0:134b7ef"

# require_commit COMMIT: a shallow clone fetches its history.
require_commit() {
  git cat-file -e "$1^{commit}" 2>/dev/null || git fetch --quiet --unshallow || die "this clone lacks commit $1"
}

# extract COMMIT FOLDER [PATH…]: replaces the folder with those files of the commit, or with all.
extract() {
  require_commit "$1"
  rm -rf "$2"
  mkdir -p "$2"
  git archive "$1" "${@:3}" | tar -x -f - -C "$2"
}
