# The part of scripts/deploy that checks and collects what an install copies, before any machine is touched.

# shellcheck shell=bash disable=SC2154 # The parts of scripts/deploy share its variables.

RELATIVE_INCLUDE='^([^#/]|/[^/])*\<include[[:space:]]*((required|file)\([[:space:]]*)*"[^/]'

# Prepares the package, and the files that change in DIR/etc of each machine, in a directory for each. "service configure" completes
# node.conf.
stage() {
  local name at
  # Each input is read only once, because it may be a pipe.
  if [[ -n "$config" ]]; then
    cat <"$config" >"$work/config"
    if at="$(grep -m 1 -nE "$RELATIVE_INCLUDE" "$work/config")"; then
      usage "$config: line ${at%%:*} includes a file that would not be copied. Put its settings into $config, or include an absolute path that exists on every machine"
    fi
  fi
  if [[ -n "$tokens" ]]; then sed "1s/^$BYTE_ORDER_MARK//" <"$tokens" >"$work/tokens"; fi
  for name in "${names[@]}"; do
    at="$work/etc/$name"
    mkdir -p "$at"
    cluster_conf >"$at/cluster.conf"
    if [[ -n "$config" ]]; then cp "$work/config" "$at/node.conf.new"; fi
    if [[ -n "$tokens" ]]; then cp "$work/tokens" "$at/"; fi
    if [[ -n "$certs" ]]; then
      provide_certificate "$name"
      mkdir "$at/certs"
      cp "$certs/ca.crt" "$certs/$name.crt" "$certs/$name.key" "$at/certs/" 2>/dev/null ||
        die "$certs lacks ca.crt, $name.crt or $name.key; scripts/certs makes them"
    fi
  done
  remember_options
  mkdir "$work/package"
  locate_package "$work/package"
}

# Creates a node's certificate if it is missing and the CA's key is at hand. Only a command that gives the node its address replaces a
# certificate for another one, because a wrong address in HOSTS must not cost a key.
provide_certificate() {
  local renew=("$SYNOD_ROOT/scripts/certs" --dir "$certs" --renew "$1=${host[$1]}")
  if [[ ! -e "$certs/$1.crt" ]]; then
    [[ ! -e "$certs/ca.key" ]] || "${renew[@]}" | tail -n 1
  elif is_for_another_host "$certs/$1.crt" "${host[$1]}"; then
    [[ "$command" != install && -e "$certs/ca.key" ]] ||
      die "$certs/$1.crt is not for ${host[$1]}. Where the CA's key is, replace it: scripts/certs $(printf '%q ' "${renew[@]:1}")"
    "${renew[@]}" | tail -n 1
  fi
}

# is_for_another_host CERTIFICATE HOST
is_for_another_host() {
  local kind=-checkhost
  if [[ "$2" =~ ^[0-9.]+$ || "$2" == *:* ]]; then kind=-checkip; fi
  [[ "$(openssl x509 -in "$1" -noout "$kind" "$2" 2>/dev/null)" == *'does NOT match'* ]]
}

# copy_options_of MEMBER: completes the options with what a member has, in case the file of remembered options is missing.
copy_options_of() {
  local etc="$work/member"
  rsync_on "$1" -r --include=/{node.conf,tokens,chaos,random-failures,verbose,certs/,certs/ca.crt} --exclude='*' "$(remote_dir "$1")/etc/" "$etc/" ||
    die "cannot read the settings of $1"
  config="${config:-$etc/node.conf}"
  if [[ -e "$etc/tokens" ]]; then tokens="${tokens:-$etc/tokens}"; fi
  if [[ -e "$etc/random-failures" ]]; then chaos="${chaos:---chaos}"; fi
  if [[ -e "$etc/chaos" ]]; then chaos="${chaos:---allow-chaos}"; fi
  if [[ -e "$etc/verbose" ]]; then verbose="${verbose:---verbose}"; fi
  if [[ -e "$etc/certs/ca.crt" ]]; then
    certs="${certs:-certs}"
    cmp -s "$certs/ca.crt" "$etc/certs/ca.crt" || die "$certs/ca.crt is not the CA that $1 has: name its directory with --certs DIR"
  elif [[ -n "$certs" ]]; then
    die "$1 has no certificates from --certs, so a new node cannot use those in $certs"
  fi
}
