# shellcheck shell=bash
# Builds the packages for Python, TypeScript and Go into $DIST. Sourced after release-build.sh.

SUMMARY="The malote command: sidecar, console and tools for reliable messages between services"
LICENCE="Apache-2.0 OR MIT"

python_version() { echo "${VERSION/-dev/.dev0}"; }

# Runs Python with the packaging tools.
packaging_python() {
  local venv
  venv=$(target_dir)/tools/wheel-0.45.1
  [ -x "$venv/bin/wheel" ] || { python3 -m venv "$venv" && "$venv/bin/pip" install --quiet --disable-pip-version-check wheel==0.45.1; }
  "$venv/bin/python" "$@"
}

# copy_library LANGUAGE: its tracked files and the licences, as $TMPDIR/malote-LANGUAGE.
copy_library() {
  mkdir "$TMPDIR/malote-$1"
  git -C "clients/$1" ls-files ':!conformance' ':!check' | tar -c -f - -C "clients/$1" -T - | tar -x -f - -C "$TMPDIR/malote-$1"
  cp LICENSE-APACHE LICENSE-MIT "$TMPDIR/malote-$1"
}

build_libraries() {
  local language file
  scripts/install node python
  rm -f "$DIST"/malote-[0-9]*.{whl,tgz} "$DIST"/malote-go-*
  for language in python typescript go; do copy_library $language; done
  packaging_python -m pip wheel --quiet --disable-pip-version-check --no-deps --wheel-dir "$DIST" "$TMPDIR/malote-python"
  (
    cd "$TMPDIR/malote-typescript" || exit
    npm install --loglevel error --ignore-scripts --prefer-offline --no-audit --no-fund
    npm pack --loglevel error --pack-destination "$DIST"
  )
  write_archive malote-go "$DIST/malote-go-$VERSION.tar.gz"
  for file in "malote-$(python_version)-py3-none-any.whl" "malote-$VERSION.tgz"; do
    [ -e "$DIST/$file" ] || die "$file was not built: the libraries must have the version of Cargo.toml"
  done
}

build_wheel() {
  unpack_command
  pack_wheel "$TMPDIR/$ARCHIVE"
}

build_npm() {
  unpack_command
  pack_npm "$TMPDIR/$ARCHIVE"
}

# wheel_platform BINARY
wheel_platform() {
  if [ "$(uname)" = Darwin ]; then
    echo "macosx_${OLDEST_MACOS}_0_$(uname -m)"
  else
    echo "manylinux_$(required_glibc "$1" | cut -d . -f 1,2 | tr . _)_$(uname -m)"
  fi
}

# pack_wheel FOLDER: the folder has the command and its licences.
pack_wheel() {
  local root=$TMPDIR/wheel name
  name=malote_cli-$(python_version)
  scripts/install python
  mkdir -p "$root/$name.data/scripts" "$root/$name.dist-info"
  cp -R "$1" "$root/$name.dist-info/licenses"
  mv "$root/$name.dist-info/licenses/malote" "$root/$name.data/scripts"
  printf '%s\n' "Metadata-Version: 2.4" "Name: malote-cli" "Version: $(python_version)" "Summary: $SUMMARY" \
    "License-Expression: $LICENCE" >"$root/$name.dist-info/METADATA"
  printf '%s\n' "Wheel-Version: 1.0" "Generator: malote" "Root-Is-Purelib: false" \
    "Tag: py3-none-$(wheel_platform "$1/malote")" >"$root/$name.dist-info/WHEEL"
  rm -f "$DIST"/malote_cli-*.whl
  SOURCE_DATE_EPOCH=$(commit_time) packaging_python -m wheel pack --dest-dir "$DIST" "$root"
}

# pack_npm FOLDER: this platform's package, and the launcher that depends on it.
# shellcheck disable=SC2016 # jq expands the variables
pack_npm() {
  local platform
  scripts/install jq node
  platform=$(node --print 'process.platform + "-" + process.arch')
  rm -f "$DIST"/malote-cli-*.tgz
  cp -R "$1" "$TMPDIR/malote-cli-$platform"
  npm_package "malote-cli-$platform" "$platform" \
    '$platforms | split("-") | {os: .[:1], cpu: .[1:], preferUnplugged: true} + if .[0] == "linux" then {libc: ["glibc"]} else {} end'
  mkdir "$TMPDIR/malote-cli"
  cp deploy/packages/launcher.cjs LICENSE-APACHE LICENSE-MIT "$TMPDIR/malote-cli"
  # By default it names no other platform, so that an installation from files asks no registry for these names.
  npm_package malote-cli "${MALOTE_NPM_PLATFORMS:-$platform}" \
    '{bin: {malote: "launcher.cjs"}, optionalDependencies: ($platforms | split(" ") | map({"malote-cli-\(.)": $version}) | add)}'
}

# npm_package NAME PLATFORMS FIELDS: packs $TMPDIR/NAME. FIELDS is a jq expression.
npm_package() (
  cd "$TMPDIR/$1" || exit
  jq --null-input --arg name "$1" --arg version "$VERSION" --arg description "$SUMMARY" --arg license "$LICENCE" \
    --arg platforms "$2" "{\$name, \$version, \$description, \$license} + ($3)" >package.json
  npm pack --loglevel error --pack-destination "$DIST"
)
