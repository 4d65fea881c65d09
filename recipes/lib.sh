# shellcheck shell=bash
# Shared by the checks of docs/developing.md and docs/formats.md. Sourced after scripts/lib.sh.

# with_database SCRIPT [--inside]: runs the script again, with a new migrated database in DATABASE_URL.
with_database() {
  [ "${2:-}" != --inside ] || return 0
  local script=$PWD/$1
  MALOTE=$(absolute "${MALOTE:-$(target_dir)/debug/malote}")
  [ -x "$MALOTE" ] || die "$MALOTE is missing; build it, or set MALOTE"
  find_servers
  own_tmp
  cd "$TMPDIR" || exit
  printf 'strict_mode = true\n\n[services.recipe]\nrun = "true"\n' >malote.toml
  "$MALOTE" dev -- "$script" --inside
  exit
}
