#!/usr/bin/env bash
# Usage: unshare --mount --net --pid --kill-child bash debian-package.sh EMPTY_DIRECTORY DEB
#
# For DebianPackageIT: installs, runs, upgrades and purges the package in an overlay of this machine's files that ends with the namespaces.
# systemd doesn't run there, so the node is started with the user, environment and command that the installed unit names.
set -euo pipefail

make_machine() {
  mount -t tmpfs none "$1" && cd "$1" && mkdir upper work root &&
    mount -t overlay none -o lowerdir=/,upperdir=upper,workdir=work root &&
    mount -t proc none root/proc && mount --rbind /dev root/dev && mount -t tmpfs none root/run && mount -t tmpfs none root/tmp &&
    ip link set lo up
}

unit() { sed -n "s/^$1=//p" /lib/systemd/system/synod.service; }

start() {
  : >/tmp/node.log
  setpriv --reuid "$(unit User)" --regid "$(unit User)" --clear-groups \
    sh -ac "$(unit Environment); . $(unit EnvironmentFile); exec $(unit ExecStart)" >>/tmp/node.log 2>&1 &
  { tail --pid $! -s 0.1 -n +1 -f /tmp/node.log & } | sed '/ serves at /q'
}

use_package() {
  # This machine's Java may be from elsewhere.
  dpkg --force-depends --install /tmp/synod.deb
  echo "complaints about the unit: [$(systemd-analyze verify synod.service 2>&1 | grep synod)]"
  echo 'SYNOD_JAVA_OPTS="-XX:TieredStopAtLevel=1 -Dsynod.limits.low-space-bytes=0"' >>/etc/default/synod
  start
  synod put greeting hello --cluster /etc/synod/cluster.conf --timeout 60s
  echo "mapped: $(grep -o -m 1 '/var/cache/.*' /proc/$!/maps)"
  kill $!
  wait $!
  # An upgrade must succeed even if the archive cannot be created.
  mount -t tmpfs -o size=4k none /var/cache/synod
  dpkg --force-depends --install /tmp/synod.deb
  echo "after an upgrade: $(tail -n 1 /etc/default/synod)"
  umount /var/cache/synod
  dpkg --purge synod
  echo "left: [$(stat -c '%n %U %a' {/etc,/etc/default,/usr/bin,/usr/share,/var/cache,/var/lib}/synod 2>/dev/null)] with $(ls /var/lib/synod)"
}

make_machine "$1" || exit 77
cp "$2" root/tmp/synod.deb
exec env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin chroot root bash -euc "$(declare -f); use_package"
