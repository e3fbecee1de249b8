# Simulates the lab machines 10.0.0.1 to 10.0.0.9. Each has its own network, host name, processes and home directory, and an sshd for an
# ordinary user whose home directory has a space in its name. Needs root, inside private network, mount and process namespaces.

# shellcheck shell=bash

USER_ID=20013
USER_HOME='/home/ann lee'
# The directory that holds the home directory of each machine, and that of the operator.
LAB="$PWD"
declare -A machine

as_user() { HOME="$USER_HOME" USER=ann LOGNAME=ann setpriv --reuid=$USER_ID --regid=$USER_ID --clear-groups "$@"; }

make_lab() {
  mkdir -p "$LAB"/{operator/.ssh,etc}
  mount -t tmpfs none /run
  mkdir /run/sshd /run/netns
  { cat /etc/passwd && echo "ann:*:$USER_ID:$USER_ID::$USER_HOME:/bin/bash"; } >"$LAB/etc/passwd"
  { cat /etc/group && echo "ann:x:$USER_ID:"; } >"$LAB/etc/group"
  echo "127.0.0.1 localhost $HOSTNAME" lab{1..9} >"$LAB/etc/hosts"
  for file in passwd group hosts; do mount --bind "$LAB/etc/$file" "/etc/$file"; done
  ssh-keygen -qt ed25519 -N '' -f "$LAB/etc/host.key"
  ssh-keygen -qt ed25519 -N '' -f "$LAB/operator/.ssh/id_ed25519"
  echo "* $(<"$LAB/etc/host.key.pub")" >"$LAB/operator/.ssh/known_hosts"
  # The default exchange of keys takes far longer, at each of many logins.
  printf '%s\n' "HostKey $LAB/etc/host.key" 'UsePAM no' 'PidFile none' 'StrictModes no' 'KexAlgorithms curve25519-sha256' \
    "SetEnv JAVA_HOME=$JAVA_HOME SYNOD_JAVA_OPTS=$SYNOD_JAVA_OPTS" >"$LAB/etc/sshd_config"
  chown -R $USER_ID:$USER_ID "$LAB/operator"
  mount -t tmpfs none /home
  mkdir "$USER_HOME"
  mount --bind "$LAB/operator" "$USER_HOME"
  ip link set lo up
  ip link add lan type bridge
  ip address add 10.0.0.254/24 dev lan
  ip link set lan up
}

# power_on NUMBER...
power_on() {
  local i
  for i in "$@"; do
    install -d -o $USER_ID -g $USER_ID "$LAB/lab$i" "$LAB/lab$i/.ssh"
    cp "$LAB/operator/.ssh/id_ed25519.pub" "$LAB/lab$i/.ssh/authorized_keys"
    ip netns add "lab$i"
    ip link add "cable$i" type veth peer name eth0 netns "lab$i" address "02:00:00:00:00:0$i"
    ip link set "cable$i" master lan up
    ip -n "lab$i" address add "10.0.0.$i/24" dev eth0
    ip -n "lab$i" link set eth0 up
    ip -n "lab$i" link set lo up
    # shellcheck disable=SC2016 # The inner shell expands its arguments.
    nsenter "--net=/run/netns/lab$i" unshare --uts --mount --pid --fork --kill-child --mount-proc bash -c \
      'echo "$1" >/proc/sys/kernel/hostname && mount --bind "$2/$1" "$3" && { /usr/sbin/sshd -D -f "$2/etc/sshd_config" & wait; }' \
      machine "lab$i" "$LAB" "$USER_HOME" </dev/null &
    machine[$i]=$!
    until on "$i" true 2>/dev/null; do
      kill -0 "${machine[$i]}"
      sleep 0.1
    done
  done
}

# power_off NUMBER...
power_off() {
  local i
  for i in "$@"; do
    ip link delete "cable$i"
    kill -KILL "${machine[$i]}"
    wait "${machine[$i]}" 2>/dev/null || true
    ip netns delete "lab$i"
  done
}

# on NUMBER COMMAND
on() { as_user ssh -o BatchMode=yes "10.0.0.$1" "$2" </dev/null; }

# require_clean NUMBER...: the user has no Java process there, and no file except the key for ssh.
require_clean() {
  local i
  for i in "$@"; do
    on "$i" '! grep -qsx java /proc/[0-9]*/comm'
    [[ "$(ls -A "$LAB/lab$i")" == .ssh ]]
  done
}
