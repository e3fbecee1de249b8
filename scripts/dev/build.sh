# Sourced by scripts/lib.sh in a source tree, and not part of the package. Builds whatever is missing or out of date,
# one build at a time, even if several scripts start at once. The rules of scripts/lib.sh about portability apply.
#
#   ensure_built                    build target/synod.jar and target/lib if they are not up to date
#   ensure_package                  build target/synod-VERSION.tar.gz if it is not up to date; package_file prints its path
#   ensure_tool MODULE              like ensure_built, but also build the module benchmarks or simulation
#   run_simulation CLASS ARGS...    build the simulation if needed, then become `java CLASS ARGS`
#   test_class_path MODULE ARGS...  compile a module's tests with these Maven arguments if needed, and print their class path
#
# Environment: SYNOD_BUILD=never (take the jar as it is).

# shellcheck shell=bash disable=SC2034 # The scripts that source this file use its variables.

NEEDED_JAVA='a JDK, 25 or newer (Debian 13: apt install openjdk-25-jdk-headless)'
# Has the start time of the last successful build, so that sources changed during it are built again.
SYNOD_STAMP="$SYNOD_ROOT/target/synod.built"

# Checks for the additional tools of a build, Maven and a compiler, and sets MAVEN. If Maven is missing or too old, the wrapper downloads it.
find_build_tools() {
  if ! MAVEN="$(command -v mvn)" || [[ "$("$MAVEN" --version 2>/dev/null)" == *"Apache Maven 3."[0-9].* ]]; then
    # Without unzip, the wrapper downloads a different archive, which fails its checksum test.
    command -v unzip >/dev/null ||
      die "Maven 3.10 or newer is not installed: install it, or unzip, which the Maven wrapper needs"
    MAVEN="$SYNOD_ROOT/mvnw"
  fi
  [[ -x "$JAVA_HOME/bin/javac" ]] ||
    die "$JAVA_HOME has no compiler: install $NEEDED_JAVA"
}

# is_built [STAMP]: true if a build would change nothing. Directories count too: deleting a file changes its directory's date.
is_built() {
  local stamp="${1:-$SYNOD_STAMP}"
  [[ -f "$SYNOD_JAR" && -e "$stamp" ]] || return 1
  [[ -z "$(find "$SYNOD_ROOT"/{pom.xml,LICENSE,NOTICE,scripts/*.jvmopts,src/*/*/{pom.xml,main}} \
    -newer "$stamp" | head -n 1)" ]]
}

# Runs a command while no other script builds in this tree; the lock is the root directory itself, and ends with the
# command however that ends.
with_build_lock() {
  (
    if command -v flock >/dev/null && ! flock -n 9; then
      say "waiting for another build to finish"
      flock 9
    fi
    "$@"
  ) 9<"$SYNOD_ROOT"
}

# In Maven and in the nodes of tests, the optimizing compiler would take a large share of the time.
SHORT_LIVED_FLAGS='-XX:TieredStopAtLevel=1'

# The compiler of Eclipse and VS Code turns a source with errors into a class that throws at run time. Maven would consider that class
# up to date, and never report the error.
discard_broken_classes() {
  local classes
  for classes in "$SYNOD_ROOT"/src/*/*/target/{classes,test-classes}; do
    if LC_ALL=C grep -rqsF 'Unresolved compilation problem' "$classes"; then rm -rf "$classes"; fi
  done
}

# Precedes a build with Error Prone, because Maven does not recompile when only its options change. The generated classes are not
# analyzed and can stay.
discard_unchecked_classes() {
  local classes
  for classes in "$SYNOD_ROOT"/src/*/*/target/{,test-,outside-}classes; do
    [[ "$classes" == */etcd-messages/target/classes ]] || rm -rf "$classes"
  done
}

run_maven() {
  local JVM_FLAGS
  discard_broken_classes
  choose_flags "${MAVEN_OPTS:-}" "$SHORT_LIVED_FLAGS" -XX:+UseSerialGC
  MAVEN_OPTS="${JAVA_COMMAND[*]:1} $SYNOD_MACHINE_FLAGS ${JVM_FLAGS[*]} ${MAVEN_OPTS:-}" \
    "$MAVEN" -B -ntp -f "$SYNOD_ROOT/pom.xml" -Dtest.machine.flags="$SYNOD_MACHINE_FLAGS" "$@" 9<&-
}

# maven_build MAVEN_ARGUMENTS...: a build that goes as far as the package; notes that it is up to date.
maven_build() {
  local started
  mkdir -p "$SYNOD_ROOT/target"
  started="$SYNOD_STAMP.$$"
  : >"$started"
  if ! run_maven "$@"; then
    rm -f "$started"
    return 1
  fi
  mv -f "$started" "$SYNOD_STAMP"
}

# Reads Maven's output and prints a line when the build of a module begins.
show_modules() {
  local line begun=$SECONDS pattern='^\[INFO\] Building (.*) [^ ]+ +\[([0-9]+)/([0-9]+)\]$'
  while IFS= read -r line; do
    if [[ "$line" =~ $pattern ]]; then
      say "$(printf '%4d s  module %d of %d: %s' $((SECONDS - begun)) "${BASH_REMATCH[2]}" "${BASH_REMATCH[3]}" "${BASH_REMATCH[1]}")"
    fi
  done
}

# build_with_progress WHAT MAVEN_ARGUMENTS...: builds the program and the modules that it needs, and shows the progress instead of Maven's output.
build_with_progress() {
  local what="$1" log="$SYNOD_ROOT/target/build.log"
  shift
  if [[ -f "$SYNOD_JAR" ]]; then
    say "building $what"
  else
    say "building $what; a first build takes about a minute on two cores, plus the time to download the libraries"
  fi
  mkdir -p "$SYNOD_ROOT/target"
  if ! (set -o pipefail && maven_build -Dstyle.color=never package -Dmaven.test.skip=true -pl :synod-dist -am "$@" 2>&1 | tee "$log" | show_modules); then
    grep -v '^\[INFO\]' "$log" >&2 || true
    die "the build failed; see the messages above, and $log for all of Maven's output"
  fi
}

build_if_needed() {
  if is_built; then return 0; fi
  local note=
  [[ ! -f "$SYNOD_JAR" ]] || note="; any running nodes keep the old code until they restart"
  build_with_progress Synod -Dassembly.skipAssembly=true
  say "built$note"
}

# Calls find_java itself.
ensure_built() {
  find_java
  if [[ "${SYNOD_BUILD:-}" == never ]]; then
    [[ -f "$SYNOD_JAR" ]] || die "$SYNOD_JAR is missing, and SYNOD_BUILD=never prevents building it"
    return 0
  fi
  if is_built; then return 0; fi
  find_build_tools
  with_build_lock build_if_needed || exit 1
}

build_tool_if_needed() {
  if is_built "$SYNOD_STAMP-$1"; then return 0; fi
  build_with_progress "Synod and its module $1" -Dassembly.skipAssembly=true -pl ":synod-$1"
  cp -p "$SYNOD_STAMP" "$SYNOD_STAMP-$1"
  say "built"
}

ensure_tool() {
  if [[ "${SYNOD_BUILD:-}" != never ]] && ! is_built "$SYNOD_STAMP-$1"; then
    find_java
    find_build_tools
    with_build_lock build_tool_if_needed "$1" || exit 1
  fi
  ensure_built
}

package_file() { find "$SYNOD_ROOT"/target/synod-*.tar.gz -newer "$SYNOD_STAMP" 2>/dev/null | head -n 1; }

build_package_if_needed() {
  local built
  built="$(package_file)"
  # The package also has files that a build doesn't check.
  if is_built && [[ -n "$built" && -z "$(find "$SYNOD_ROOT"/{scripts,docs,CHANGELOG.md,SECURITY.md} -newer "$built" | head -n 1)" ]]; then return 0; fi
  find_build_tools
  build_with_progress "the package"
}

ensure_package() {
  find_java
  with_build_lock build_package_if_needed || exit 1
}

locate_package() {
  ensure_package
  tar -xzf "$(package_file)" -C "$1" --strip-components=1
  package="$1"
}

# Whether a command starts nodes or roles. The other commands must keep working while the sources do not compile.
runs_new_code() {
  case "${1-}" in
    "" | node | etcd | demo | sandbox | playback) ;;
    cluster) [[ " $* " =~ \ (start|restart|rolling-restart)\  ]] ;;
    *) return 1 ;;
  esac
}

# Builds the program. For torture and bench, it also adapts the JVM_FLAGS and CLASS_PATH of run_synod.
prepare() {
  case "${1-}" in
    # Checking long histories needs more memory. Without a common pool, which two cores do not get, the JDK's HTTP client starts a thread for each response.
    torture) JVM_FLAGS+=(-Xmx2g -Djava.util.concurrent.ForkJoinPool.common.parallelism=8) ;;
    # A load generator has to be as fast as what it measures.
    bench) JVM_FLAGS=(-Xms256m -Xmx1g -XX:+UseSerialGC -XX:-UsePerfData '-Xlog:aot*=off,cds*=off') ;;
    *)
      if [[ ! -f "$SYNOD_JAR" || "${SYNOD_BUILD:-}" == never ]] || runs_new_code "$@"; then
        ensure_built
      else
        find_java
        is_built "$SYNOD_BUILT/lib" || say "the sources have changed, but this command uses the last build; starting a node or the demo builds them"
      fi
      return
      ;;
  esac
  ensure_tool benchmarks
  CLASS_PATH+=":$SYNOD_BUILT/lib-tools/*"
  case " $* " in
    *" --help "* | *" -h "* | *" --version "* | *" -V "*) ;;
    # Otherwise the nodes would create the archive in the middle of a measurement.
    *) "$SYNOD_ROOT/scripts/archive" || true ;;
  esac
}

run_simulation() {
  ensure_tool simulation
  # Scripts read the reports, so numbers must look the same in every locale.
  choose_flags "${SYNOD_JAVA_OPTS:-}" -Duser.language=en -XX:+UseSerialGC -XX:-UsePerfData
  exec "${JAVA_COMMAND[@]}" "${JVM_FLAGS[@]}" ${USER_JVM_FLAGS[@]+"${USER_JVM_FLAGS[@]}"} \
    -cp "$(printf '%s:' "$SYNOD_ROOT"/src/verification/{simulation,test-support}/target/classes)$SYNOD_JAR" "$@"
}

# build_tests_if_needed FILE MODULE MAVEN_ARGUMENTS...: also writes the libraries of the module's tests to the file.
build_tests_if_needed() {
  [[ ! -f "$1" || -n "$(find "$SYNOD_ROOT"/{pom.xml,src/*/*/{pom.xml,main,test}} -newer "$1" | head -n 1)" ]] || return 0
  say "building the tests of the module $2"
  # Every module writes the file, and the requested module is the last one.
  run_maven -q -Dstyle.color=never "${@:3}" -pl ":synod-$2" -am test-compile dependency:build-classpath -Dmdep.outputFile="$1.new" >&2 ||
    die "the build failed; see the messages above"
  mv -f "$1.new" "$1"
}

# Needs find_java and find_build_tools.
test_class_path() {
  local module=("$SYNOD_ROOT"/src/*/"$1")
  local built="${module[0]}/target"
  [[ "${SYNOD_BUILD:-}" == never ]] || with_build_lock build_tests_if_needed "$built/test-libraries" "$@" || exit 1
  echo "$built/test-classes:$built/classes:$(<"$built/test-libraries")"
}
