# The part of scripts/deploy that remembers, in the directory HOSTS.state:
#
#   machines/STAMP   the line of HOSTS with which a node was installed, until that node is purged
#   OPTION           the value of an option of install, and OPTION.copy if the value was a pipe
#   cluster-file     the path of the cluster file that is kept current
#
# An installation that HOSTS no longer lists is a "former", and has the key NAME@STAMP in the arrays. Two addresses can lead to one
# directory, and a directory can be reused. A former is therefore touched only while its machine has no other stamp than the recorded one.

# shellcheck shell=bash disable=SC2034,SC2154,SC2004 # The parts of scripts/deploy share its variables, whose arrays are associative.

# load HOSTS: reads the file and the remembered machines. Sets stamp for each of them, and formers.
load() {
  local name file words key
  read_hosts "$1"
  formers=''
  for name in "${names[@]}"; do printf -v "stamp[$name]" '%04x' "$RANDOM" "$RANDOM" "$RANDOM" "$RANDOM"; done
  for file in "$state"/machines/????????????????; do
    [[ -f "$file" ]] || continue
    read -ra words <"$file"
    name="${words[0]-}" key="${words[0]-}@${file##*/}"
    read_node "$file" "@${file##*/}" "${words[@]}"
    if [[ -n "${host[$name]-}" && "$(place_of "$name")" == "$(place_of "$key")" ]]; then key="$name"; else formers+=" $key"; fi
    stamp[$key]="${file##*/}"
  done
}

place_of() { echo "${destination[$1]} ${dir[$1]}"; }

# store FILE: writes the standard input to a file of the state.
store() {
  mkdir -p "$state/machines" || die "$state cannot be created: put $hosts_file into a directory that is writable"
  replace_file "$state/$1"
}

remember() { store "machines/${stamp[$1]}" <<<"${line[$1]}"; }
is_remembered() { [[ -e "$state/machines/${stamp[$1]}" ]]; }
forget() { rm -f "$state/machines/${stamp[$1]}"; }

# formers_of NAME...
formers_of() {
  local key
  for key in $formers; do
    if [[ " $* " == *" ${key%@*} "* ]]; then echo "$key"; fi
  done
}

# require_known NAME...: each must be listed or remembered.
require_known() {
  local name
  for name in "$@"; do
    require_name "$command" "$name"
    [[ -n "${host[$name]-}$(formers_of "$name")" ]] || usage "$hosts_file names no $name"
  done
}

# on_formers KEYS STEP ARGUMENTS...: like together. Forgets each former that is no longer there.
on_formers() {
  local names
  read -r -d '' -a names <<<"$1" || true
  [[ ${#names[@]} -eq 0 ]] || together if_still_there "${@:2}"
}

if_still_there() {
  local found
  found="$(stamp_on "$1")" || return
  case "$found" in
    "${stamp[$1]}" | unstamped) "$2" "$1" "${@:3}" ;;
    absent) forget "$1" && echo "not installed in ${dir[$1]}" ;;
    *) forget "$1" && echo "left alone, because ${dir[$1]} now belongs to a later installation" ;;
  esac
}

# The shell's start-up files may print lines of their own first.
stamp_on() { service_on "$1" stamp | tail -n 1; }

forget_command() {
  local name key
  [[ $# -gt 0 ]] || usage "forget needs the names of nodes"
  require_known "$@"
  for name in "$@"; do
    [[ -n "$(formers_of "$name")" ]] || usage "$name has no other machine than the one in $hosts_file"
  done
  for key in $(formers_of "$@"); do
    forget "$key"
    say "forgot ${key%@*} at ${host[$key]}. Its data, key and tokens may still be in ${dir[$key]} there."
  done
}

absolute() { if [[ "$1" == /* ]]; then echo "$1"; else echo "$PWD/$1"; fi; }

# Sets each option of install that was not given to its remembered value.
recall_options() {
  local option value
  for option in config certs tokens chaos verbose; do
    [[ -z "${given[$option]-}" && -f "$state/$option" ]] || continue
    value="$(<"$state/$option")"
    if [[ "$value" == --* || -r "$value" ]]; then
      printf -v "$option" '%s' "$value"
    else
      say "the nodes keep what they have from --$option $value, which can no longer be read"
    fi
  done
}

# Call it once the options are known to be valid. A pipe cannot be read again, so its copy in the working directory is kept.
remember_options() {
  local option value
  for option in config certs tokens chaos verbose; do
    [[ -n "${given[$option]-}" ]] || continue
    value="${!option}"
    rm -f "$state/$option.copy"
    if [[ "$option" != certs && -e "$work/$option" && (! -f "$value" || "$value" == /dev/* || "$value" == /proc/*) ]]; then
      store "$option.copy" <"$work/$option"
      value="$state/$option.copy"
    fi
    [[ "$value" == --* ]] || value="$(absolute "$value")"
    store "$option" <<<"$value"
  done
}

keep_cluster_file() {
  if [[ -e "$1" ]] && ! { [[ -f "$1" ]] && is_generated "$1"; }; then
    usage "$1 exists, and scripts/deploy has not made it"
  fi
  cluster_conf | replace_file "$1" || die "$1 cannot be written"
  absolute "$1" | store cluster-file
}

is_generated() { [[ ! -s "$1" || "$(head -n 1 "$1")" == '# Made by scripts/deploy.'* ]]; }

update_cluster_file() {
  local file
  [[ -f "$state/cluster-file" ]] || return 0
  file="$(<"$state/cluster-file")"
  { { [[ ! -e "$file" ]] || is_generated "$file"; } && cluster_conf | replace_file "$file"; } ||
    say "$file is not updated, because it has been replaced or cannot be written. To name another file: $(own_command cluster-file FILE)"
}
