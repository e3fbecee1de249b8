# Sourced by the other scripts: finds the repository, Java and Maven, builds whatever is missing or out of date (one build at a time,
# even if several scripts start at once), and runs Synod. It does not change the caller's directory. It uses only bash 3.2 and
# POSIX tools, because macOS has nothing newer.
#
#   ensure_built                    build target/synod.jar and target/lib if they are not up to date
#   ensure_package                  build target/synod-VERSION.tar.gz if it is not up to date; package_file prints its path
#   has_archive                     whether the class data archive of scripts/archive fits this build and this JDK
#   run_synod JVM_FLAGS... -- ARGS  build if needed, then become `java JVM_FLAGS synod.cli.Main ARGS`
#   ensure_tool MODULE              like ensure_built, but also build the module lab or simulation, which the package does not contain
#   run_simulation CLASS ARGS...    build the simulation if needed, then become `java CLASS ARGS`
#   test_class_path MODULE ARGS...  compile a module's tests with these Maven arguments if needed, and print their class path
#   show_help FILE                  print FILE's opening comment
#
# Environment: JAVA_HOME (else the java on the PATH), SYNOD_JAVA_OPTS (more JVM flags, separated by spaces),
# SYNOD_BUILD=never (take the jar as it is), SYNOD_CACHE (directory for the class data archive; else target/, or for an unpacked package
# ~/.cache/synod). In an unpacked package, where synod.jar lies beside scripts/, nothing is ever built.

# shellcheck shell=bash disable=SC2034 # The scripts that source this file use its variables.

# Exported for commands that run other scripts.
export SYNOD_ROOT
SYNOD_ROOT="$(cd "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/.." && pwd -P)"
SYNOD_BUILT="$SYNOD_ROOT/target"
if [[ -f "$SYNOD_ROOT/synod.jar" ]]; then
  SYNOD_BUILT="$SYNOD_ROOT"
  SYNOD_BUILD=never
fi
SYNOD_JAR="$SYNOD_BUILT/synod.jar"
# Has the start time of the last successful build, so that sources changed during it are built again.
SYNOD_STAMP="$SYNOD_ROOT/target/synod.built"
# The class data archive, which scripts/archive creates.
# In a source tree it is part of the build. A package may belong to another user or be read-only: nothing is written there.
ARCHIVE="$SYNOD_BUILT/synod.jsa"
if [[ "$SYNOD_BUILT" == "$SYNOD_ROOT" || -n "${SYNOD_CACHE:-}" ]]; then
  ARCHIVE="${SYNOD_CACHE:-${XDG_CACHE_HOME:-${HOME:-}/.cache}/synod}/${SYNOD_ROOT//\//-}.jsa"
fi

# A short command ends before an optimizing compiler would pay off, and before most of what it runs is worth compiling at all.
SHORT_JVM_FLAGS=(-Xms16m -Xmx128m -Xss512k -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=3 -Xshare:auto
  -XX:-UsePerfData '-Xlog:cds*=off' -Dsynod.log.target=System.err -Dsynod.log.level=WARN
  # See node.jvmopts.
  -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0)
# A load generator has to be as fast as what it measures.
BENCH_JVM_FLAGS=(-Xms256m -Xmx1g -XX:+UseSerialGC -Xshare:auto -XX:-UsePerfData '-Xlog:cds*=off' -Dsynod.log.target=System.err
  -Dsynod.log.level=WARN)
read -r -d '' -a NODE_JVM_FLAGS < <(grep '^-' "$SYNOD_ROOT/scripts/node.jvmopts") || true
# If the user's flags choose a collector, ours is turned off first, because Java refuses two.
case "${SYNOD_JAVA_OPTS:-}" in
  *-XX:+UseSerialGC* | *-XX:+UseParallelGC* | *-XX:+UseG1GC* | *-XX:+UseZGC* | *-XX:+UseShenandoahGC*) OTHER_COLLECTOR='-XX:-UseG1GC -XX:-UseSerialGC' ;;
  *) OTHER_COLLECTOR= ;;
esac
read -r -d '' -a USER_JVM_FLAGS <<<"$OTHER_COLLECTOR ${SYNOD_JAVA_OPTS:-}" || true
# Limits glibc's malloc arenas. With the default, one for every few threads, memory freed by RocksDB stays fragmented over all of them: under
# load a node used 300 MiB after two and a half minutes and kept growing, with two arenas 265 MiB.
export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"

say() { printf 'synod: %s\n' "$*" >&2; }
die() { say "$@"; exit 1; }

# Prints a script's opening comment, which is its help.
show_help() { sed -n -e '1d' -e '/^#/!q' -e 's/^# \{0,1\}//p' "$1"; }

# Sets JAVA, JAVA_HOME (so that Maven uses the same JDK), and JAVA_COMMAND, which is java with the flags that its version needs.
find_java() {
  local found home version properties
  if [[ -n "${JAVA_HOME:-}" ]]; then
    found="$JAVA_HOME/bin/java"
    [[ -x "$found" ]] || die "JAVA_HOME is $JAVA_HOME, but there is no bin/java in it"
  else
    found="$(command -v java)" || die "java is not installed: install a JDK, 17 or newer (Debian: apt install openjdk-17-jdk-headless)"
  fi
  JAVA="$(realpath "$found")"
  home="${JAVA%/bin/java}"
  # Reading the release file is faster than starting a JVM.
  if [[ -r "$home/release" ]]; then
    version="$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$home/release")"
  else
    # This java is a launcher outside the JDK, such as /usr/bin/java on macOS or the shim of a version manager.
    properties="$("$JAVA" -XshowSettings:properties -version 2>&1)" || true
    home="$(sed -n 's/^ *java\.home = //p' <<<"$properties")"
    version="$(sed -n 's/^ *java\.version = //p' <<<"$properties")"
  fi
  local major="${version%%[!0-9]*}"
  if [[ -z "$major" || "$major" -lt 17 ]]; then
    die "$JAVA is version ${version:-unknown}: install a JDK, 17 or newer (Debian: apt install openjdk-17-jdk-headless)"
  fi
  export JAVA_HOME="$home"
  JAVA_COMMAND=("$JAVA")
  # Akka uses sun.misc.Unsafe and RocksDB a native library. JDK 24 and newer warn about both unless they are allowed.
  if [[ "$major" -ge 24 ]]; then JAVA_COMMAND+=(--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED); fi
}

# Checks for the additional tools of a build, Maven and a compiler, and sets MAVEN. If Maven is not installed, the wrapper downloads it.
find_build_tools() {
  if ! MAVEN="$(command -v mvn)"; then
    # Without unzip, the wrapper downloads a different archive, which fails its checksum test.
    command -v unzip >/dev/null ||
      die "mvn is not installed: install Maven, 3.8 or newer (Debian: apt install maven), or unzip, which the Maven wrapper needs"
    MAVEN="$SYNOD_ROOT/mvnw"
  fi
  [[ -x "$JAVA_HOME/bin/javac" ]] ||
    die "$JAVA_HOME has no compiler: install a JDK, 17 or newer (Debian: apt install openjdk-17-jdk-headless)"
}

# is_built [STAMP]: true if a build would change nothing. Directories count too: deleting a file changes its directory's date.
is_built() {
  local stamp="${1:-$SYNOD_STAMP}"
  [[ -f "$SYNOD_JAR" && -f "$stamp" ]] || return 1
  [[ -z "$(find "$SYNOD_ROOT"/{pom.xml,application.conf,cluster.conf,LICENSE,NOTICE,scripts/node.jvmopts,src/*/{pom.xml,main}} \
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

# In Maven and in the nodes of tests, the optimizing compiler and the verification of bytecode would take a large share of the time.
SHORT_LIVED_FLAGS='-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote'

run_maven() { MAVEN_OPTS="$SHORT_LIVED_FLAGS ${MAVEN_OPTS:--XX:+UseSerialGC}" "$MAVEN" -B -ntp -f "$SYNOD_ROOT/pom.xml" "$@" 9<&-; }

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
  if ! (set -o pipefail && maven_build -Dstyle.color=never package -Dmaven.test.skip=true -pl src/dist -am "$@" 2>&1 | tee "$log" | show_modules); then
    grep -v '^\[INFO\]' "$log" >&2 || true
    die "the build failed; see the messages above, and $log for all of Maven's output"
  fi
}

build_if_needed() {
  if is_built; then return 0; fi
  build_with_progress Synod -Dassembly.skipAssembly=true
  say "built"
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
  build_with_progress "Synod and src/$1" -Dassembly.skipAssembly=true -pl "src/$1"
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
  if is_built && [[ -n "$built" && -z "$(find "$SYNOD_ROOT"/{scripts,docs,README.md,CHANGELOG.md,SECURITY.md} -newer "$built" | head -n 1)" ]]; then return 0; fi
  find_build_tools
  build_with_progress "the package"
}

ensure_package() {
  find_java
  with_build_lock build_package_if_needed || exit 1
}

# Prints what identifies a complete archive for this JDK and these jars. Dates are not enough, because all packages have the same date.
archive_key() {
  LC_ALL=C wc -c "$ARCHIVE" "$(realpath "$JAVA_HOME")"/lib/{modules,server/libjvm.*} "$SYNOD_JAR" "$SYNOD_BUILT"/lib/*.jar 2>/dev/null | LC_ALL=C sort || true
}

# Java silently ignores an archive of another JDK or other jars, and may crash on a truncated one. Needs find_java.
has_archive() {
  [[ -r "$ARCHIVE" && -r "$ARCHIVE.key" && "$(<"$ARCHIVE.key")" == "$(archive_key)" ]] 2>/dev/null &&
    [[ -z "$(find "$SYNOD_JAR" "$SYNOD_BUILT/lib" -name '*.jar' -newer "$ARCHIVE" 2>/dev/null)" ]]
}

# run_synod JVM_FLAGS... -- ARGS: replaces this shell, so that signals and the exit code are Java's own.
run_synod() {
  local flags=() class_path="$SYNOD_JAR"
  while [[ $# -gt 0 && "$1" != -- ]]; do
    flags+=("$1")
    shift
  done
  shift
  case "${1-}" in
    torture | bench)
      ensure_tool lab
      class_path+=":$SYNOD_BUILT/lib-lab/*"
      ;;
    *) ensure_built ;;
  esac
  # Java reads arguments as UTF-8 even in an ASCII-only locale.
  case "${LC_ALL:-${LC_CTYPE:-${LANG:-}}}" in
    *[Uu][Tt][Ff]*) ;;
    *) export LC_ALL=C.UTF-8 ;;
  esac
  # Nodes inherit one of these variables: the archive to start with, or the command that creates it.
  unset SYNOD_ARCHIVE SYNOD_ARCHIVER
  if has_archive; then
    export SYNOD_ARCHIVE="$ARCHIVE"
    flags+=(-XX:SharedArchiveFile="$ARCHIVE")
  else
    export SYNOD_ARCHIVER="$SYNOD_ROOT/scripts/archive"
  fi
  # The data directory keeps other users out. With this, its files also stay private when they are copied elsewhere.
  case "${1-}" in node | etcd | restore | cluster) umask 077 ;; esac
  exec "${JAVA_COMMAND[@]}" "${flags[@]}" ${USER_JVM_FLAGS[@]+"${USER_JVM_FLAGS[@]}"} -cp "$class_path" synod.cli.Main "$@"
}

run_simulation() {
  ensure_tool simulation
  # Scripts read the reports, so numbers must look the same in every locale.
  exec "${JAVA_COMMAND[@]}" -Duser.language=en -XX:+UseSerialGC -XX:-UsePerfData ${USER_JVM_FLAGS[@]+"${USER_JVM_FLAGS[@]}"} \
    -cp "$(printf '%s:' "$SYNOD_ROOT"/src/{simulation,testkit}/target/classes)$SYNOD_JAR" "$@"
}

# build_tests_if_needed FILE MODULE MAVEN_ARGUMENTS...: also writes the libraries of the module's tests to the file.
build_tests_if_needed() {
  [[ ! -f "$1" || -n "$(find "$SYNOD_ROOT"/{pom.xml,src/*/{pom.xml,main,test}} -newer "$1" | head -n 1)" ]] || return 0
  say "building the tests of src/$2"
  # Every module writes the file, and the requested module is the last one.
  run_maven -q -Dstyle.color=never "${@:3}" -pl "src/$2" -am test-compile dependency:build-classpath -Dmdep.outputFile="$1.new" >&2 ||
    die "the build failed; see the messages above"
  mv -f "$1.new" "$1"
}

# Needs find_java and find_build_tools.
test_class_path() {
  local built="$SYNOD_ROOT/src/$1/target"
  [[ "${SYNOD_BUILD:-}" == never ]] || with_build_lock build_tests_if_needed "$built/test-libraries" "$@" || exit 1
  echo "$built/test-classes:$built/classes:$(<"$built/test-libraries")"
}
