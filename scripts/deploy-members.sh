# The part of scripts/deploy that changes the members of a running cluster. Each command checks what it can before it edits HOSTS, and
# continues where it stopped if it is repeated. A node's data is deleted only after the cluster has confirmed that it no longer needs it.
#
# The member commands run on the machine of a serving node, the "contact", with that node's tokens. So they need only ssh from here.

# shellcheck shell=bash disable=SC2034,SC2154 # The parts of scripts/deploy share its variables.

# For a change in which no node has to catch up. Its command outlives an interrupted ssh, and must not take effect much later.
SHORT_WAIT=20s

# add_command NAME ADDRESS SETTINGS...
add_command() {
  draft_new_node "$@"
  find_contact "$1"
  join "$1" "$(kind_of "$1")"
  if has_role "$1" acceptor; then member promote "$1"; fi
  say "$1 is a member"
}

# replace_command OLD NEW ADDRESS SETTINGS...: a new voter catches up as a replica, so that one change moves the vote.
replace_command() {
  local old="${1-}" words kind
  [[ $# -ge 3 ]] || usage "replace needs the old name, a new name and an address"
  require_name "$command" "$old"
  require_name "$command" "$2"
  [[ "$old" != "$2" ]] || usage "the new node needs another name. To keep the name: $(own_command move "${@:2}")"
  if [[ -z "${host[$old]-}" && "${host[$2]-}" == "${3//[][]/}" ]]; then
    # An earlier run has got as far as editing HOSTS.
    [[ -z "$(formers_of "$old")" ]] || remove_command "$old"
    say "$hosts_file lists $2, and no $old"
    return
  fi
  [[ -n "${host[$old]-}" ]] || usage "$hosts_file names no $old"
  read -ra words <<<"$(line_like "$old" 'ssh dir' "${@:2}")"
  draft_new_node "${words[@]}"
  [[ "${roles[$old]}" == "${roles[$2]}" ]] || usage "$2 takes over the roles of $old; for other roles, use add and remove"
  # The old node is needed as the contact if it is the only voter.
  if [[ "$(count_acceptors)" -le 2 ]]; then find_contact "$2"; else find_contact "$old" "$2"; fi
  member list --json
  if is_voter "$old" && is_voter "$2"; then
    die "nothing was changed, because $2 is already a voter. To go on without $old: $(own_command remove "$old")"
  fi
  if has_role "$old" acceptor; then kind=replica; else kind="$(kind_of "$2")"; fi
  join "$2" "$kind" "$old"
  [[ "$contact" != "$old" ]] || find_contact "$old"
  member replace "$old" "$2"
  retire "$old"
  say "$2 has taken the place of $old"
}

# remove_command NAME...
remove_command() {
  [[ $# -gt 0 ]] || usage "remove needs the names of nodes"
  require_known "$@"
  find_contact "$@"
  member remove "$@" --wait "$SHORT_WAIT"
  retire "$@"
}

# move_command NAME ADDRESS SETTINGS...: the node fetches its data again, unless the new address leads to the same directory.
move_command() {
  local name="${1-}" words before
  [[ $# -ge 2 ]] || usage "move needs a name and an address"
  require_name "$command" "$name"
  [[ -n "${host[$name]-}" ]] || usage "$hosts_file names no $name"
  if has_role "$name" acceptor && [[ "$(count_acceptors)" -lt 3 ]]; then
    die "a move needs a quorum without $name. In a cluster this small, run: $(own_command replace "$name" NEW "${@:2}")"
  fi
  read -ra words <<<"$(line_like "$name" ssh "$@")"
  read_node "$command" @new "${words[@]}"
  [[ "${roles[$name]}" == "${roles[$name@new]}" ]] || usage "a node keeps its roles when it moves"
  # A repeated move, or one that was begun by editing HOSTS, keeps the ssh= of the new machine.
  if [[ "${host[$name]}" == "${host[$name@new]}" ]]; then read -ra words <<<"$(line_like "$name" '' "$@")"; fi
  claim "$name"
  before="${stamp[$name]}"
  draft_line "$name" "${words[*]}"
  find_contact "$name"
  # The cluster would refuse the update too, but only after the node's certificate has been replaced.
  one "$contact" service_on can-stop "$name" || die "nothing was changed"
  [[ "${stamp[$name]}" == "$before" ]] || require_room "$name" "$before"
  stage_for "$name"
  member update "$name" --host "${host[$name]}" --peer-port "${peer[$name]}" --client-port "${client[$name]}" --wait "$SHORT_WAIT"
  on_formers "$(formers_of "$name")" service_on release || true
  install_node "$name"
  step "$name" service_on rolling-restart
  if has_role "$name" acceptor; then member replace "$name"; fi
  load "$hosts_file"
  purge_formers "$(formers_of "$name")" "$(own_command move "$name" "${host[$name]}")"
  say "$name is at ${host[$name]}"
}

# recover_command BACKUP SURVIVOR...
recover_command() {
  local name code=0 lost=()
  [[ $# -ge 2 && -f "$1" ]] || usage "recover needs a backup and the names of the surviving nodes"
  for name in "${@:2}"; do
    [[ " ${listed[*]} " == *" $name "* ]] || usage "$hosts_file names no $name"
  done
  # Any other exit code than that of an outage may hide a cluster that has acknowledged writes since the backup.
  service_on "$2" client "''" health >"$work/health" 2>&1 || code=$?
  [[ "$code" -eq 7 ]] || die "nothing was done, because $2 does not report that the cluster is unavailable:"$'\n'"$(<"$work/health")"
  for name in "${listed[@]}"; do [[ " ${*:2} " == *" $name "* ]] || lost+=("$name"); done
  [[ ${#lost[@]} -eq 0 ]] || draft_without "${lost[@]}"
  on_formers "$formers" service_on stop || true
  together service_on stop || die "nothing is restored, because a survivor was not stopped"
  restore "$1"
  [[ ${#lost[@]} -eq 0 ]] || commit_hosts
  start
}

# line_like NODE OMITTED NAME ADDRESS SETTINGS...: prints a line that also has the other settings of NODE, except the omitted ones.
line_like() {
  local word words kept=''
  read -ra words <<<"${line[$1]}"
  for word in "${words[@]:2}"; do
    [[ " $2 " == *" ${word%%=*} "* || " ${*:5}" == *" ${word%%=*}="* ]] || kept+=" $word"
  done
  echo "${*:3}$kept"
}

# draft_new_node NAME ADDRESS SETTINGS...
draft_new_node() {
  read_node "$command" @new "$@"
  if [[ -n "${host[$1]-}" && "${host[$1]} $(place_of "$1")" != "${host[$1@new]} $(place_of "$1@new")" ]]; then
    usage "$hosts_file already has the line \"${line[$1]}\". To give $1 another place, use move"
  fi
  # A listed node keeps the settings that the command does not repeat.
  if [[ -n "${host[$1]-}" ]]; then draft_line "$1" "$(line_like "$1" '' "$@")"; else draft_line "$1" "$*"; fi
}

# Remembers a listed node that is about to leave its place. An earlier release, or another file of hosts, may have installed it.
claim() {
  # A remembered node has its stamp, so another stamp in its place may be that of another cluster.
  ! is_remembered "$1" || return 0
  remember "$1"
  service_on "$1" stamp "${stamp[$1]}" >/dev/null 2>&1 || true
}

# draft_without NAME...: their machines become formers.
draft_without() {
  local name
  for name in "$@"; do
    if [[ -n "${host[$name]-}" ]]; then remember "$name"; fi
    draft_line "$name"
  done
}

# find_contact EXCLUDED...: sets contact to the first other node that serves clients.
find_contact() {
  for contact in "${listed[@]}"; do
    if [[ " $* " != *" $contact "* ]] && has_role "$contact" gateway && one "$contact" service_on status >>"$work/contacts"; then return; fi
  done
  cat "$work/contacts" 2>/dev/null || true
  die "nothing was changed, because no other node serves. If a majority is lost, see docs/operate/recovery.md"
}

# member ARGUMENTS...: its progress and errors go to the standard error.
member() {
  service_on "$contact" client members member "$@" --node "$contact" --timeout 20s >"$work/answer" ||
    die "$command is not complete: fix what is named above, and repeat it"
}

# is_voter NAME: according to the latest "member list --json".
is_voter() { grep -q "\"name\":\"${1//./\\.}\",\"host\"[^{}]*\"kind\":\"voter\"" "$work/answer"; }

step() { one "$@" || die "$command is not complete: fix what is named above, and repeat it"; }

# Prints the kind that "member add" takes for a node's roles, or nothing if there is none.
kind_of() {
  case "$(tr , '\n' <<<"${roles[$1]}" | sort | paste -sd, -)" in
    acceptor,gateway,learner,proposer) echo voter ;;
    gateway,learner) echo replica ;;
  esac
}

# join NAME KIND [LEAVING]: installs and starts a drafted node. Without a kind, the members admit it because they list it.
join() {
  local is_member=yes
  member list --json
  grep -qF "\"name\":\"$1\",\"host\"" "$work/answer" || is_member=no
  if [[ "$is_member" == no ]]; then
    require_room "$1"
  elif ! grep -qF "\"name\":\"$1\",\"host\":\"${host[$1]}\"" "$work/answer"; then
    die "the cluster has a member $1 at another address than ${host[$1]}"
  fi
  stage_for "$1"
  install_node "$1" "${@:3}"
  if [[ "$is_member" == no && -n "$2" ]]; then
    # Its advice is for a node that is started by hand.
    (member add "$1" --kind "$2" --host "${host[$1]}" --peer-port "${peer[$1]}" --client-port "${client[$1]}") 2>"$work/errors" ||
      { cat "$work/errors" >&2 && exit 1; }
  fi
  step "$1" service_on start
}

# require_room NAME [STAMP]: checks a new place. Only the installation with the stamp keeps its data. That of a remembered one is outdated or
# of a replaced cluster, and is moved aside.
require_room() { one "$1" make_room "${2-}" || die "nothing was changed"; }

make_room() {
  local found
  check_shell "$1" && check_java "$1" && found="$(stamp_on "$1")" || return
  if [[ "$found" == absent ]]; then
    echo "starts empty"
  elif [[ "$found" == "$2" ]]; then
    echo "keeps its data"
  elif [[ -f "$state/machines/$found" ]] || { [[ "$found" == unstamped ]] && is_remembered "$1"; }; then
    service_on "$1" vacate
  else
    echo "${dir[$1]} holds a node $1 that $state does not know: name another directory with dir=, or stop that node and move its directory aside"
    return 1
  fi
}

stage_for() {
  local names=("$1")
  recall_options
  copy_options_of "$contact"
  stage
}

# install_node NAME [LEAVING]
install_node() {
  commit_hosts
  step "$1" install_on
  send_list "$@"
}

# send_list EXCEPT...: a member that misses the list still learns the members from the cluster.
send_list() {
  local name names=()
  for name in "${listed[@]}"; do [[ " $* " == *" $name "* ]] || names+=("$name"); done
  cluster_conf >"$work/cluster.conf"
  [[ ${#names[@]} -eq 0 ]] || together send_list_to || say "a node has missed the new list of nodes. If it stays a member, run install when it is back."
}

send_list_to() {
  service_on "$1" installed && copy_to "$1" "$work/cluster.conf" etc/ -p --checksum --chmod=F600 && echo "has the new list of nodes"
}

# retire NAME...: for nodes that are no longer members.
retire() {
  local name
  for name in "$@"; do
    if [[ -n "${host[$name]-}" ]]; then claim "$name"; fi
  done
  draft_without "$@"
  commit_hosts
  send_list
  purge_formers "$(formers_of "$@")" "$(own_command remove "$@")"
}

# purge_formers KEYS REMEDY: a lost machine does not fail the change.
purge_formers() {
  rm -f "$work/failed" "$work/unreached"
  on_formers "$1" purge_on && return
  [[ ! -e "$work/failed" ]] || die "the cluster has changed, but an old machine is not purged. Fix what is named above, and run: $2"
  say "$(unreached) still has its data, key and tokens. When the machine is back, run: $2"
}
