# The part of scripts/deploy that reads and edits the file of hosts. It fills the arrays host, destination, peer, akka, client, roles,
# stated, dir, java_home and line, which have an entry for each node, and lists the file's nodes in names and listed.

# shellcheck shell=bash disable=SC2034,SC2154,SC2004 # The parts of scripts/deploy share its variables, whose arrays are associative.

BYTE_ORDER_MARK=$'\357\273\277'
ALL_ROLES=acceptor,proposer,learner,gateway

# read_hosts FILE: the file may be a draft of the file of hosts. Errors name the latter.
read_hosts() {
  local text number=0 words
  [[ -f "$1" && -r "$1" ]] || usage "$hosts_file: no such file, or it cannot be read"
  names=() host=() java_home=()
  while IFS= read -r text || [[ -n "$text" ]]; do
    number=$((number + 1))
    text="${text#"$BYTE_ORDER_MARK"}"
    IFS=$' \t\r' read -ra words <<<"${text%%#*}"
    if LC_ALL=C grep -q '[^ -~]' <<<"${words[*]-}"; then
      usage "$hosts_file: line $number has a character that is not printable ASCII: $(LC_ALL=C && printf '%q' "${words[*]}")"
    fi
    if [[ ${#words[@]} -gt 0 ]]; then
      read_node "$hosts_file: line $number" '' "${words[@]}"
      require_own_ports "$hosts_file: line $number" "${words[0]}"
      names+=("${words[0]}")
    fi
  done <"$1"
  [[ ${#names[@]} -gt 0 ]] || usage "$hosts_file: names no node"
  listed=("${names[@]}")
}

require_name() { [[ "$2" =~ ^[a-zA-Z0-9][a-zA-Z0-9_.-]*$ ]] || usage "$1: \"$2\" is no name"; }

# read_node PLACE SUFFIX NAME ADDRESS SETTINGS...: the node's key in the arrays is its name with the suffix.
read_node() {
  local place="$1" key="${3-}$2" at="${4-}" word
  [[ $# -ge 4 ]] || usage "$place needs a name and an address"
  require_name "$place" "$3"
  # An IPv6 address may be written as in a URL.
  at="${at//[][]/}"
  [[ "$at" =~ ^[a-zA-Z0-9.:_-]+$ ]] || usage "$place: \"$at\" is no address"
  [[ -z "${host[$key]-}" ]] || usage "$place: another node is named $key"
  host[$key]="$at" destination[$key]="$at" line[$key]="${*:3}" stated[$key]=''
  peer[$key]=2380 akka[$key]=0 client[$key]=2379 roles[$key]=$ALL_ROLES dir[$key]="synod-$3"
  for word in "${@:5}"; do
    local value="${word#*=}"
    case "$word" in
      ssh=?*) destination[$key]="${value//[][]/}" ;;
      peer-port=*) peer[$key]="$value" ;;
      akka-port=*) akka[$key]="$value" ;;
      client-port=*) client[$key]="$value" ;;
      roles=*) roles[$key]="$value" ;;
      dir=?*) dir[$key]="$value" ;;
      java-home=?*) java_home[$key]="$value" ;;
      *) usage "$place: \"$word\" is none of ssh=, peer-port=, akka-port=, client-port=, roles=, dir=, java-home=" ;;
    esac
    case "$word" in
      *-port=*) stated[$key]+=", ${word%%=*} = $value" ;;
      roles=*) stated[$key]+=", roles = [$value]" ;;
    esac
  done
  [[ "${peer[$key]},${akka[$key]},${client[$key]}" =~ ^[0-9]+,[0-9]+,[0-9]+$ ]] || usage "$place: ports are numbers"
  [[ "${roles[$key]}" =~ ^[a-z,]+$ ]] || usage "$place: \"${roles[$key]}\" are no roles"
  for word in "${dir[$key]}" "${java_home[$key]-}"; do
    [[ "$word" =~ ^[a-zA-Z0-9_./+-]*$ ]] || usage "$place: \"$word\" is no directory that can be used here; leave out \"~/\" for the home directory"
  done
  [[ "${destination[$key]}" =~ ^[a-zA-Z0-9_:][a-zA-Z0-9_.:@-]*$ ]] || usage "$place: ssh cannot go to \"${destination[$key]}\""
}

# require_own_ports PLACE NAME: compares a node with those on the earlier lines.
require_own_ports() {
  local other port
  for other in ${names[@]+"${names[@]}"}; do
    for port in "${peer[$2]}" "${akka[$2]}" "${client[$2]}"; do
      if [[ "${host[$other]}" == "${host[$2]}" && "$port" != 0 && " ${peer[$other]} ${akka[$other]} ${client[$other]} " == *" $port "* ]]; then
        usage "$1: $other has port $port at ${host[$2]} too; set another peer-port= and client-port="
      fi
    done
  done
}

has_role() { [[ ",${roles[$1]}," == *",$2,"* ]]; }

count_acceptors() {
  local name count=0
  for name in "${listed[@]}"; do
    if has_role "$name" acceptor; then count=$((count + 1)); fi
  done
  echo "$count"
}

cluster_conf() {
  local name seeds="${listed[*]:0:2}"
  echo "# Made by scripts/deploy. Synod's own cluster.conf explains the settings."
  echo "synod.cluster {"
  echo "  seed-nodes = [${seeds// /, }]"
  echo "  nodes = ["
  for name in "${listed[@]}"; do
    echo "    { name = $name, host = \"${host[$name]}\"${stated[$name]} }"
  done
  echo "  ]"
  echo "}"
}

# draft_line NAME [LINE]: sets or deletes a node's line in a draft of the file of hosts, and loads the draft. Comments on other lines stay.
draft_line() {
  if [[ ! -e "$work/hosts" ]]; then
    [[ -w "$hosts_file" ]] || die "$command edits $hosts_file, which is not writable"
    cp "$hosts_file" "$work/hosts"
  fi
  LC_ALL=C awk -v name="$1" -v new="${2-}" -v mark="$BYTE_ORDER_MARK" '
    { text = $0; sub("^" mark, ""); gsub(/\r/, " ") }
    $1 != name "" { print text; next }
    new != "" { print new (match(text, /[ \t]*#.*/) ? substr(text, RSTART) : ""); new = "" }
    END { if (new != "") print new }' "$work/hosts" >"$work/hosts.new"
  mv "$work/hosts.new" "$work/hosts"
  load "$work/hosts"
}

# Makes the draft the file of hosts.
commit_hosts() {
  replace_file "$hosts_file" <"$work/hosts"
  update_cluster_file
}

# replace_file FILE: writes the standard input in one step. An existing file keeps its permissions, and a link keeps its target.
replace_file() {
  local file="$1"
  if [[ -e "$file" ]]; then file="$(realpath "$file")" && cp -p "$file" "$file.$$"; fi &&
    cat >"$file.$$" && sync "$file.$$" && mv "$file.$$" "$file"
}
