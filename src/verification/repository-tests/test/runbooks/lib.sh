# The steps that the scenarios of RunbooksIT share. A scenario starts as root, in a directory that has the package in operator/synod, and
# the documents' blocks of commands in blocks/. The commands run as an ordinary user. Any failed command fails the scenario.

# shellcheck shell=bash
set -Eeuo pipefail
shopt -s inherit_errexit
trap 'echo "FAILED at line $LINENO of ${BASH_SOURCE[0]##*/}: $BASH_COMMAND" >&2' ERR
export SYNOD_JAVA_OPTS=-XX:TieredStopAtLevel=1
source "$(dirname "${BASH_SOURCE[0]}")/machines.sh"
make_lab
cd "$USER_HOME/synod"

# block NAME: runs a block of the documents, which is named after its heading and its position there.
block() {
  echo "== $1, after $SECONDS s"
  as_user bash -ex "$LAB/blocks/$1"
}

synod() { as_user scripts/synod "$@" --timeout 20s; }

# fails_with TEXT COMMAND...
fails_with() {
  local said code=0
  said="$("${@:2}" 2>&1)" || code=$?
  echo "$said"
  [[ "$code" -ne 0 && "$(tr -s ' \n' ' ' <<<"$said")" == *"$1"* ]]
}

# require_voters NAME...: exactly these nodes vote, the cluster file lists them, and the first write is still there.
require_voters() {
  local members
  members="$(synod member list)"
  echo "$members"
  [[ "$(awk '/ voter +yes / { print $1 }' <<<"$members" | sort | xargs)" == "$*" && "$members" == *"$# of $# acceptor"* ]]
  [[ "$(grep -o '{ name = [^,]*' "$SYNOD_CLUSTER" | cut -d' ' -f4 | sort | xargs)" == "$*" ]]
  [[ "$(synod get first --node "${*: -1}")" == write ]]
}

# await_certificate NAME HOST:PORT: waits until the node presents the certificate that is now in certs/.
await_certificate() {
  local deadline=$((SECONDS + 60))
  until [[ "$(openssl s_client -connect "$2" </dev/null 2>/dev/null | openssl x509)" == "$(<"certs/$1.crt")" ]]; do
    ((SECONDS < deadline))
    sleep 0.5
  done
}
