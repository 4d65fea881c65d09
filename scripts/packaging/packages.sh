# shellcheck shell=bash
# Builds the packages for Python, TypeScript, Go and Java into $DIST. Sourced after build.sh.
# install.sh calls the pack_ functions on a user's machine: they install no system package, and need no other language.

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

library_file() {
  case $1 in
    python) echo "malote-$(python_version)-py3-none-any.whl" ;;
    typescript) echo "malote-$VERSION.tgz" ;;
    go) echo "malote-go-$VERSION.tar.gz" ;;
    java) echo "malote-spring-boot-starter-$VERSION.jar" ;;
  esac
}

# pack_library LANGUAGE
pack_library() {
  copy_library "$1"
  case $1 in
    python) packaging_python -m pip wheel --quiet --disable-pip-version-check --no-deps --wheel-dir "$DIST" "$TMPDIR/malote-python" ;;
    typescript) (
      cd "$TMPDIR/malote-typescript" || exit
      npm install --loglevel error --include dev --ignore-scripts --prefer-offline --no-audit --no-fund
      # Not left to `prepack`, which the user's setting `ignore-scripts` would skip.
      npm run --silent build >&2
      npm pack --loglevel error --ignore-scripts --pack-destination "$DIST"
    ) ;;
    go) write_archive malote-go "$DIST/$(library_file go)" ;;
  esac
  [ -e "$DIST/$(library_file "$1")" ] || die "$(library_file "$1") was not built: the libraries must have the version of Cargo.toml"
}

build_libraries() {
  local language
  scripts/install python
  find_node
  rm -f "$DIST"/malote-[0-9]*.{whl,tgz} "$DIST"/malote-go-*
  for language in python typescript go; do pack_library $language; done
}

# The jar has the command of each platform whose archive is in $DIST, since an application's jar may run on any.
build_jars() {
  local archive folders=()
  scripts/install jdk
  needs "$DIST/$PORTABLE.tar.gz" binary
  for archive in "$DIST/malote-$VERSION"-*-{linux-static,darwin}.tar.gz; do
    [ -e "$archive" ] || continue
    unpack_command "$(basename "$archive" .tar.gz)"
    folders+=("$TMPDIR/$(basename "$archive" .tar.gz)")
  done
  pack_jars "${folders[@]}"
}

# pack_jars FOLDER…: each folder has a command and its licences, and the name of their archive.
pack_jars() {
  local root=$TMPDIR/malote-java folder machine system module
  copy_library java
  mkdir -p "$root/cli/src/main/resources/malote/cli"
  for folder; do
    IFS=- read -r machine system _ <<<"${folder##*/malote-"$VERSION"-}"
    cp -R "$folder" "$root/cli/src/main/resources/malote/cli/$system-${machine/arm64/aarch64}"
  done
  cp LICENSE-APACHE LICENSE-MIT "$root/starter/src/main/resources/META-INF"
  maven --file "$root" package -Dmaven.test.skip --activate-profiles release >&2
  rm -f "$DIST"/malote-*.{jar,pom}
  cp "$root"/*/target/*.jar "$DIST"
  for module in .:parent cli:cli starter:spring-boot-starter; do
    cp "$root/${module%:*}/pom.xml" "$DIST/malote-${module#*:}-$VERSION.pom"
  done
  [ -e "$DIST/$(library_file java)" ] || die "$(library_file java) was not built: the libraries must have the version of Cargo.toml"
}

build_wheel() {
  scripts/install python
  unpack_command "$PORTABLE"
  pack_wheel "$TMPDIR/$PORTABLE"
}

build_npm() {
  find_node
  unpack_command "$PORTABLE"
  pack_npm "$TMPDIR/$PORTABLE"
}

# wheel_platforms BINARY
wheel_platforms() {
  if [ "$(uname)" = Darwin ]; then
    echo "macosx_${OLDEST_MACOS}_0_$(uname -m)"
  elif is_static "$1"; then
    echo {manylinux_2_17,musllinux_1_1}"_$(uname -m)"
  else
    echo "manylinux_$(required_glibc "$1" | cut -d . -f 1,2 | tr . _)_$(uname -m)"
  fi
}

# pack_wheel FOLDER: the folder has the command and its licences.
pack_wheel() {
  local root=$TMPDIR/wheel name platform
  name=malote_cli-$(python_version)
  mkdir -p "$root/$name.data/scripts" "$root/$name.dist-info"
  cp -R "$1" "$root/$name.dist-info/licenses"
  mv "$root/$name.dist-info/licenses/malote" "$root/$name.data/scripts"
  printf '%s\n' "Metadata-Version: 2.4" "Name: malote-cli" "Version: $(python_version)" "Summary: $SUMMARY" \
    "License-Expression: $LICENCE" >"$root/$name.dist-info/METADATA"
  printf '%s\n' "Wheel-Version: 1.0" "Generator: malote" "Root-Is-Purelib: false" >"$root/$name.dist-info/WHEEL"
  for platform in $(wheel_platforms "$1/malote"); do echo "Tag: py3-none-$platform"; done >>"$root/$name.dist-info/WHEEL"
  rm -f "$DIST"/malote_cli-*.whl
  SOURCE_DATE_EPOCH=$(commit_time) packaging_python -m wheel pack --dest-dir "$DIST" "$root"
}

npm_platform() { node --print 'process.platform + "-" + process.arch'; }

# pack_npm FOLDER: this platform's package, and the launcher that runs it.
pack_npm() {
  local platform libc='' dependencies=''
  platform=$(npm_platform)
  rm -f "$DIST"/malote-cli-*.tgz
  cp -R "$1" "$TMPDIR/malote-cli-$platform"
  [ "${platform%-*}" != linux ] || is_static "$1/malote" || libc=', "libc": ["glibc"]'
  npm_package "malote-cli-$platform" "\"os\": [\"${platform%-*}\"], \"cpu\": [\"${platform#*-}\"], \"preferUnplugged\": true$libc"
  mkdir "$TMPDIR/malote-cli"
  cp deploy/packages/launcher.cjs LICENSE-APACHE LICENSE-MIT "$TMPDIR/malote-cli"
  # By default it depends on nothing, so that an installation from files asks no registry for these names.
  for platform in ${MALOTE_NPM_PLATFORMS:-}; do dependencies+=", \"malote-cli-$platform\": \"$VERSION\""; done
  npm_package malote-cli "\"bin\": {\"malote\": \"launcher.cjs\"}, \"optionalDependencies\": {${dependencies#, }}"
}

# npm_package NAME MEMBERS: packs $TMPDIR/NAME, with these further members in its package.json.
npm_package() (
  cd "$TMPDIR/$1" || exit
  printf '{"name": "%s", "version": "%s", "description": "%s", "license": "%s", %s}\n' \
    "$1" "$VERSION" "$SUMMARY" "$LICENCE" "$2" >package.json
  npm pack --loglevel error --pack-destination "$DIST"
)
