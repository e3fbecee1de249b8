# Sourced by the other scripts: finds Java and runs Synod. It does not change the caller's directory. It uses only
# bash 3.2 and POSIX tools, because macOS has nothing newer.
#
#   has_archive                     whether the AOT cache of scripts/archive fits these jars and this JDK
#   run_synod JVM_FLAGS... -- ARGS  become `java JVM_FLAGS synod.cli.Main ARGS`
#   show_help FILE                  print FILE's opening comment
#
# Environment: JAVA_HOME (else the java on the PATH), SYNOD_JAVA_OPTS (more JVM flags, separated by spaces),
# SYNOD_CACHE (directory for the AOT cache; else ~/.cache/synod, or target/ in a source tree).

# shellcheck shell=bash disable=SC2034 # The scripts that source this file use its variables.

# Exported for commands that run other scripts.
export SYNOD_ROOT
SYNOD_ROOT="$(cd "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/.." && pwd -P)"
SYNOD_BUILT="$SYNOD_ROOT"
[[ -f "$SYNOD_ROOT/synod.jar" || ! -f "$SYNOD_ROOT/pom.xml" ]] || SYNOD_BUILT="$SYNOD_ROOT/target"
SYNOD_JAR="$SYNOD_BUILT/synod.jar"
# The AOT cache, which scripts/archive creates. A package may belong to another user or be read-only, so nothing is written there.
ARCHIVE="$SYNOD_BUILT/synod.aot"
if [[ "$SYNOD_BUILT" == "$SYNOD_ROOT" || -n "${SYNOD_CACHE:-}" ]]; then
  ARCHIVE="${SYNOD_CACHE:-${XDG_CACHE_HOME:-${HOME:-}/.cache}/synod}/${SYNOD_ROOT//\//-}.aot"
fi

# A short command ends before an optimizing compiler would pay off, and before most of what it runs is worth compiling at all. It does not
# wait for Java to move the AOT cache to a random address.
SHORT_JVM_FLAGS=(-Xms48m -Xmx128m -Xss512k -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=3
  -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 -XX:-UsePerfData '-Xlog:aot*=off,cds*=off')
NODE_JVM_FLAGS=("@$SYNOD_ROOT/scripts/node.jvmopts")
# Huge pages save a node CPU time. Only Linux knows the flag, and needs it only in the mode madvise.
if grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then NODE_JVM_FLAGS+=(-XX:+UseTransparentHugePages); fi
# On one or two processors, the optimizing compiler takes the time that a restarted node needs to save the leases of its clients.
if [[ "$(OMP_NUM_THREADS='' OMP_THREAD_LIMIT='' nproc 2>/dev/null)" == [12] ]]; then NODE_JVM_FLAGS+=(-XX:TieredStopAtLevel=1); fi
# The flags that depend on this machine, for commands that start nodes, and for the build.
export SYNOD_MACHINE_FLAGS="${NODE_JVM_FLAGS[*]:1}"
LOCAL_JVM_FLAGS=("${NODE_JVM_FLAGS[@]}" "@$SYNOD_ROOT/scripts/local.jvmopts")
read -r -d '' -a USER_JVM_FLAGS <<<"${SYNOD_JAVA_OPTS:-}" || true
# Java needs a UTF-8 locale for arguments and paths that are not ASCII. In one that is really installed, these two bytes are one character.
[[ $'\303\251' == ? ]] || export LC_ALL=C.UTF-8
# Limits glibc's malloc arenas. With the default, one for every few threads, memory freed by RocksDB stays fragmented over all of them, and
# a node under load keeps growing.
export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"

say() { printf 'synod: %s\n' "$*" >&2; }
die() { say "$@"; exit 1; }

# Prints a script's opening comment, which is its help, with the launcher's name in quoted commands.
show_help() { sed -n -e '1d' -e '/^#/!q' -e "s|\"synod |\"$(command_name | sed 's/[\\&|]/\\&/g') |g" -e 's/^# \{0,1\}//p' "$1"; }

NEEDED_JAVA='Java 25 or newer (Debian 13: apt install openjdk-25-jre-headless)'

# java_version HOME: reading the release file is faster than starting a JVM.
java_version() { sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$1/release"; }
is_recent_java() { [[ "$1" =~ ^[0-9]+ && "${BASH_REMATCH[0]}" -ge 25 ]]; }

# how_to_select_java HOME: scripts/deploy has its own version.
how_to_select_java() { printf 'run: export JAVA_HOME=%q' "$1"; }

# refuse_java PROBLEM: ends the script, and names a suitable Java if the PATH or one of the usual directories has one.
refuse_java() {
  local java home version
  while read -r java; do
    home="$(realpath "$java" 2>/dev/null)" || continue
    home="${home%/bin/java}"
    version="$(java_version "$home" 2>/dev/null)" || continue
    if is_recent_java "$version"; then
      die "$1."$'\n'"  Java $version is installed. To use it, $(how_to_select_java "$home")"
    fi
  done < <(
    type -ap java || true
    printf '%s/bin/java\n' {/usr/lib/jvm,/opt,~/.jdks,~/.sdkman/candidates/java}/* {,~}/Library/Java/JavaVirtualMachines/*/Contents/Home
  )
  die "$1."$'\n'"  Install $NEEDED_JAVA."$'\n'"  If it is in DIR, $(how_to_select_java DIR)"
}

# Sets JAVA, JAVA_HOME (so that child processes use the same Java), and JAVA_COMMAND, which is java with the flags that Synod needs.
find_java() {
  local found selector home version properties
  if [[ -n "${JAVA_HOME:-}" ]]; then
    found="$JAVA_HOME/bin/java" selector="${JAVA_HOME_ORIGIN:-JAVA_HOME}"
    [[ -x "$found" ]] || refuse_java "$selector is $JAVA_HOME, but there is no bin/java in it"
  else
    selector='the PATH'
    found="$(command -v java)" || refuse_java "there is no java on the PATH, and JAVA_HOME is not set"
  fi
  JAVA="$(realpath "$found")"
  home="${JAVA%/bin/java}"
  if [[ -r "$home/release" ]]; then
    version="$(java_version "$home")"
  else
    # This java is a launcher outside the JDK, such as /usr/bin/java on macOS or the shim of a version manager.
    properties="$("$JAVA" -XshowSettings:properties -version 2>&1)" || true
    home="$(sed -n 's/^ *java\.home = //p' <<<"$properties")"
    version="$(sed -n 's/^ *java\.version = //p' <<<"$properties")"
  fi
  is_recent_java "$version" ||
    refuse_java "$selector selects $found, which is version ${version:-unknown}, but Synod needs Java 25 or newer"
  export JAVA_HOME="$home"
  # Akka uses sun.misc.Unsafe and RocksDB a native library. Java warns about both unless they are allowed.
  JAVA_COMMAND=("$JAVA" --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED)
}

# choose_flags USER_FLAGS FLAG|@FILE...: sets JVM_FLAGS to those that do not conflict with the user's, including the user's flags that Java
# itself takes from the environment. Java refuses two collectors, and an initial heap above the maximum. Our limit on the heap would
# silently cap the user's percentage. A command's initial heap must still hold the objects of the AOT cache.
choose_flags() {
  local flag ours=() theirs="$1 ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"
  local collector='[+]Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC'
  for flag in "${@:2}"; do
    if [[ "$flag" == @* ]]; then while read -r; do ours+=("$REPLY"); done <"${flag#@}"; else ours+=("$flag"); fi
  done
  JVM_FLAGS=()
  for flag in "${ours[@]}"; do
    case "$flag" in
      -XX:?Use*GC) [[ "$theirs" =~ $collector ]] || JVM_FLAGS+=("$flag") ;;
      -XX:ErgoHeapSizeLimit=*) [[ "$theirs" == *MaxRAMPercentage* ]] || JVM_FLAGS+=("$flag") ;;
      -Xmx*) [[ "$theirs" == *-Xms* ]] || JVM_FLAGS+=("$flag") ;;
      -Xms48m) if [[ "$theirs" =~ -Xmx|MaxHeapSize ]]; then JVM_FLAGS+=(-Xms16m); else JVM_FLAGS+=("$flag"); fi ;;
      -*) JVM_FLAGS+=("$flag") ;;
    esac
  done
}

# Keeps the JVM's own output, such as warnings, thread dumps and logs, away from standard output, where it would become part of a
# command's data. Changes JVM_FLAGS, which must already include the user's flags.
reserve_standard_output() {
  local silence=-Xlog:all=off:stdout
  local first=(-XX:+DisplayVMOutputToStderr "$silence" '-Xlog:all=warning,aot*=off,cds*=off:stderr')
  # Java applies these old flags after all -Xlog flags, and only -Xloggc redirects their log.
  if [[ "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${JVM_FLAGS[*]} ${_JAVA_OPTIONS:-}" =~ -verbose:gc|-XX:[+]PrintGC ]]; then
    first+=(-Xloggc:stderr)
  fi
  # Java warns about some flags as it reads them, and reads these two variables before the command line, and _JAVA_OPTIONS after it.
  if [[ -n "${JAVA_TOOL_OPTIONS:-}" ]]; then
    JAVA_TOOL_OPTIONS="${first[*]} $JAVA_TOOL_OPTIONS"
  elif [[ -n "${JDK_JAVA_OPTIONS:-}" ]]; then
    JDK_JAVA_OPTIONS="${first[*]} $JDK_JAVA_OPTIONS"
  else
    JVM_FLAGS=("${first[@]}" "${JVM_FLAGS[@]}")
  fi
  if [[ -n "${_JAVA_OPTIONS:-}" ]]; then _JAVA_OPTIONS+=" $silence"; else JVM_FLAGS+=("$silence"); fi
}

# Prints what identifies a complete archive for this JDK and these jars. Dates are not enough, because all packages have the same date.
archive_key() {
  LC_ALL=C wc -c "$ARCHIVE" "$(realpath "$JAVA_HOME")"/lib/{modules,server/libjvm.*} "$SYNOD_JAR" "$SYNOD_BUILT"/lib/*.jar 2>/dev/null | LC_ALL=C sort || true
}

# Java silently ignores the cache of another JDK, may run old classes from that of other jars, and may crash on a truncated one. Needs
# find_java.
has_archive() {
  [[ -r "$ARCHIVE" && -r "$ARCHIVE.key" && "$(<"$ARCHIVE.key")" == "$(archive_key)" ]] 2>/dev/null &&
    [[ -z "$(find "$SYNOD_JAR" "$SYNOD_BUILT/lib" -name '*.jar' -newer "$ARCHIVE" 2>/dev/null)" ]]
}

# Flags with which Java would not start if it had the cache: those for sharing classes, those that may leave the old generation too small
# for the cached objects, and files that may hold such flags. With the last four kinds, it would drop the JDK's own archive as well.
# AotCache.java has the same pattern.
EXCLUDES_ARCHIVE=' (-Xshare|-XX:[+-]?(AOT|Shared|ArchiveClasses|AutoCreateShared|RecordDynamic|DumpLoaded)|-Xmn|-XX:New(Size|Ratio)'
EXCLUDES_ARCHIVE+='|(-Xms|-XX:InitialHeapSize=)(1?[0-9][mM]|[0-9]+[kK]?) |@|-XX:(Flags|VMOptionsFile)=|-javaagent|-agent|--add-|-XX:[+]UseZGC)'

# excludes_archive USER_FLAGS: also looks at the user's flags that Java itself takes from the environment.
excludes_archive() {
  local theirs=" $1 ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-} "
  local separator=$'[\t\n\r"\']'
  [[ "${theirs//$separator/ }" =~ $EXCLUDES_ARCHIVE ]]
}

# prepare ARGS: checks that the program can run with these arguments, and calls find_java.
prepare() {
  find_java
  [[ -f "$SYNOD_JAR" ]] || die "$SYNOD_JAR is missing: unpack the package again"
}

# locate_package EMPTY_DIRECTORY: sets package to a directory that holds the unpacked package.
locate_package() { package="$SYNOD_ROOT"; }

# Prints the shortest name by which the user can call the launcher from the current directory. Messages use that name.
command_name() {
  local launcher="$SYNOD_ROOT/scripts/synod"
  if [[ "$(command -v synod)" -ef "$launcher" ]]; then
    launcher=synod
  elif [[ "$launcher" == "$PWD"/* ]]; then
    launcher="${launcher#"$PWD"/}"
    [[ "$launcher" == */* ]] || launcher="./$launcher"
  fi
  printf '%q' "$launcher"
}

# run_synod JVM_FLAGS... -- ARGS: replaces this shell, so that signals and the exit code are Java's own.
run_synod() {
  JVM_FLAGS=() CLASS_PATH="$SYNOD_JAR"
  while [[ $# -gt 0 && "$1" != -- ]]; do
    JVM_FLAGS+=("$1")
    shift
  done
  shift
  prepare "$@"
  SYNOD_COMMAND="$(command_name)"
  export SYNOD_COMMAND
  # Nodes inherit one of these variables: the archive to start with, or the command that creates it.
  unset SYNOD_ARCHIVE SYNOD_ARCHIVER
  if has_archive; then
    export SYNOD_ARCHIVE="$ARCHIVE"
    excludes_archive "${SYNOD_JAVA_OPTS:-}" || JVM_FLAGS+=(-XX:AOTCache="$ARCHIVE")
  elif [[ -f "$SYNOD_ROOT/scripts/archive" ]]; then
    export SYNOD_ARCHIVER="$SYNOD_ROOT/scripts/archive"
  fi
  # The data directory keeps other users out. With this, its files also stay private when they are copied elsewhere.
  case "${1-}" in node | etcd | restore | cluster) umask 077 ;; esac
  choose_flags "${SYNOD_JAVA_OPTS:-}" "${JVM_FLAGS[@]}"
  JVM_FLAGS+=(${USER_JVM_FLAGS[@]+"${USER_JVM_FLAGS[@]}"})
  # The standard output of a running node is its log.
  if [[ ! "${1-}" =~ ^(node|etcd)$ || " $* " =~ \ (--?(help|version)|-[hV])\  ]]; then reserve_standard_output; fi
  exec "${JAVA_COMMAND[@]}" "${JVM_FLAGS[@]}" -cp "$CLASS_PATH" synod.cli.Main "$@"
}

# A source tree replaces prepare and locate_package with versions that build first.
if [[ "$SYNOD_BUILT" != "$SYNOD_ROOT" ]]; then
  # shellcheck source=dev/build.sh
  source "$SYNOD_ROOT/scripts"/dev/build.sh
fi
