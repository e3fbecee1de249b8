# Fills the disk of a cluster of "synod cluster", and moves one data directory after the other to a disk with room.

# shellcheck shell=bash
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

as_user mkdir -p .synod-cluster/data large
mount -t tmpfs -o "size=2g,uid=$(stat -c %u large)" tmpfs .synod-cluster/data
as_user scripts/synod cluster start --nodes 3
export SYNOD_CLUSTER=.synod-cluster/cluster.conf DISK=$PWD/large
synod put first write

mount -o remount,size=100m .synod-cluster/data
deadline=$((SECONDS + 60))
until fails_with 'need 2 acceptors with free disk space, and there are 0.' synod health >/dev/null; do
  ((SECONDS < deadline))
done

NODE=n1 block recover-from-a-full-disk.1
[[ "$(synod get first --node n1)" == write ]]
NODE=n2 block recover-from-a-full-disk.1
synod put second write
NODE=n3 block recover-from-a-full-disk.1
require_voters n1 n2 n3
echo "== done after $SECONDS s"
