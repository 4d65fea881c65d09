# shellcheck shell=bash
# Unpacks and builds a release for scripts/compatibility/clients. Sourced after client-steps.sh and releases.sh.

TEMPLATES=crates/malote-cli/src/commands/init/templates

# Each step takes a version first. `released` has the release as it was, and `upgraded` its services with today's libraries.
# The release's own scripts start its programs, and look for them in the folder `target` of either.
select_release() {
  released=$CLIENTS/releases/$1/released
  upgraded=$CLIENTS/releases/$1/upgraded
}

# unpack VERSION COMMIT
unpack() {
  local file folder
  select_release "$1"
  extract "$2" "$released"
  if [ "$1" = 0.4.0 ]; then
    # its scenario repeats a command with another payload, which no coordinator does and a participant now refuses
    edit "$released/clients/conformance/scenarios/test_commands.py" \
      's/^    repeat = Job("write", key=job.key)$/&; repeat.payload = job.payload/'
  fi
  extract "$2" "$upgraded" examples scripts $TEMPLATES
  ln -s "$PWD/clients" "$upgraded/clients"
  for folder in "$upgraded/$TEMPLATES"/*; do
    if [ -e "$folder/malote.toml" ] || [ -e "$folder/pom.xml" ]; then
      render "$1" greeter "${folder##*/}"
    else
      for file in "$folder"/*; do render "$1" "${folder##*/}" "${file##*/}"; done
    fi
  done
  mkdir -p "$released"/target/clients/{conformance,python} "$upgraded/target/polyglot"
}

# render VERSION TEMPLATE LANGUAGE: what the release's `malote init --name TEMPLATE` writes, as templates/TEMPLATE/LANGUAGE.
render() {
  local sources=$upgraded/$TEMPLATES layers=$3 folder file name
  # not a language, but the files that Java and Kotlin share
  [ "$3" != spring ] || return 0
  [ ! -e "$sources/$3/pom.xml" ] || layers="spring $3"
  # the other templates replace some of the greeter's files
  for folder in $layers; do layers+=" $2/$folder"; done
  for folder in $layers; do
    [ -d "$sources/$folder" ] || continue
    (cd "$sources/$folder" && find . -type f) | while read -r file; do
      name=${file/gitignore.in/.gitignore}
      name=$upgraded/templates/$2/$3/${name%.in}
      mkdir -p "${name%/*}"
      sed "s/{{name}}/$2/g; s/{{version}}/$1/g" "$sources/$folder/$file" >"$name"
    done
  done
}

# edit FILE SED-ARGUMENT…: GNU and BSD differ in `sed -i`.
edit() {
  sed "${@:2}" "$1" >"$1.new"
  mv "$1.new" "$1"
}

# The release gets the packages that it pins. While today's include them, it shares that installation.
# released_python FOLDER
released_python() {
  if ! grep -qvxF -f "$1/requirements.txt" "$released/$1/requirements.txt"; then
    ln -s "$(target_dir)/$1/venv" "$released/target/$1/venv"
  else
    install_python "$released/target/$1/venv" "$released/$1/requirements.txt"
  fi
}

# released_node FOLDER
released_node() {
  local packages='map(.packages | del(.[""]) | to_entries | map([.key, .value.version]))'
  install_node "$1"
  if [ "$(jq --slurp "$packages | .[0] - .[1]" {"$released",.}/"$1/package-lock.json")" = '[]' ]; then
    ln -s "$PWD/$1/node_modules" "$released/$1/node_modules"
  else
    install_node "$released/$1"
  fi
}

# The release's jar malote-cli is built without a command in it, so its starter can only run the one that it is given.
released_java() (
  cd "$released" || exit
  jars=$released/target/clients
  CLIENTS=$jars build_java jpa
  CLIENTS=$jars build_java jdbc --activate-profiles guarded
  CLIENTS=$jars build_java boot3 --activate-profiles guarded -Dconformance.boot.version=3.5.16
)

# Builds the release's services together with a copy of today's starter, so nothing is installed in the local Maven repository.
# The copy has the version `today`, which that repository cannot supply.
upgraded_java() {
  local starter=$upgraded/target/java modules='<module>target/java</module>' file project
  local use_today='/<artifactId>malote-(parent|spring-boot-starter)</{n;s|<version>.*<|<version>today<|;}'
  rm -rf "$starter"
  mkdir -p "$starter"
  tar -c -f - -C clients/java pom.xml {cli,starter}/{pom.xml,src/main} | tar -x -f - -C "$starter"
  for file in "$starter"/{.,cli,starter}/pom.xml; do edit "$file" -E "$use_today"; done
  cd "$upgraded" || exit
  for file in {examples,templates}/*/*/pom.xml; do
    project=${file%/*}
    # Maven would keep classes that it has compiled with an earlier copy.
    rm -rf "$project/target"
    # A template has one name in Java and Kotlin, so their groups must differ. A deprecation is compatible.
    edit "$file" -E -e "$use_today" -e "s|<groupId>example<|<groupId>example.${project##*/}<|; s|<arg>-Werror</arg>||"
    modules+="<module>$project</module>"
  done
  cat >pom.xml <<END
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId><artifactId>upgraded</artifactId><version>1</version><packaging>pom</packaging>
  <modules>$modules</modules>
</project>
END
  maven package -Dmaven.test.skip -Dkotlin.compiler.daemon=false
  cp examples/polyglot/notification/target/notification.jar target/polyglot
}

# build VERSION LANGUAGE: the release's conformance application, and its services with today's library.
build() {
  select_release "$1"
  local out=$upgraded/target/polyglot template module
  case $2 in
    sql)
      build_client sql
      released_python clients/conformance
      ;;
    python)
      build_client python
      released_python clients/python
      ln -s "$CLIENTS/python/venv" "$out/venv"
      # A copy of the cache of clients/python/check saves checking the dependencies again.
      [ ! -d "$CLIENTS/python/mypy" ] || cp -R "$CLIENTS/python/mypy" "$out/mypy"
      cd clients/python || exit
      local mypy=(env PYTHONPATH="$PWD/src" "$out/venv/bin/mypy" --no-error-summary --cache-dir "$out/mypy")
      "${mypy[@]}" "$upgraded"/examples/{polyglot/{fraud,shipping},purchase/order}
      # one at a time, because each has a module `app`
      for template in "$upgraded"/templates/*/python; do "${mypy[@]}" "$template"; done
      ;;
    typescript)
      released_node clients/typescript
      # its types were checked before it was released
      compile_typescript "$released/clients/typescript" --noCheck
      PATH=$PWD/clients/typescript/node_modules/.bin:$PATH
      # clients/typescript/check checks today's
      tsc -p clients/typescript/src --noCheck
      mkdir "$upgraded/node_modules"
      ln -s "$PWD"/clients/typescript/node_modules/* "$upgraded/node_modules"
      ln -s "$PWD/clients/typescript" "$upgraded/node_modules/malote"
      cd "$upgraded" || exit
      local options=(--ignoreConfig --strict --skipLibCheck --module nodenext --target es2022 --types node)
      tsc "${options[@]}" --outDir "$out/purchase" examples/purchase/*/*.mts
      tsc "${options[@]}" --noEmit --allowJs --checkJs examples/polyglot/ledger/ledger.js
      for template in templates/*/typescript; do tsc -p "$template" --noEmit false; done
      ;;
    go)
      go build -C "$released/clients/go" -o "$released/target/clients/go/conformance" ./conformance
      # as after `go get`, the services take the versions that the library requires
      GOFLAGS+=" -mod=mod"
      for module in "$upgraded"/{examples/polyglot/payment,examples/purchase/billing,templates/*/go}; do
        use_go_library "$module"
      done
      go build -C "$upgraded/examples/polyglot/payment" -o "$out/payment"
      go build -C "$upgraded/examples/purchase/billing" -o "$out/purchase/billing"
      for template in "$upgraded"/templates/*/go; do
        cp clients/go/go.sum "$template"
        go build -C "$template" -o service
        go test -C "$template" -vet=off -c -o service.test
      done
      ;;
    java)
      if [ -d "$released/clients/java" ]; then
        released_java
        upgraded_java
      else
        # before the starter, this service used plain SQL
        install_jdbc "$out"
        javac -d "$out/classes" "$upgraded/examples/polyglot/notification/Notification.java"
      fi
      ;;
  esac
}

# prisma VERSION: only the tier `rest` needs it.
prisma() {
  select_release "$1"
  [ -e "$released/clients/typescript/test/prisma/node_modules" ] || released_node clients/typescript/test/prisma
  generate_prisma "$released/clients/typescript"
}
