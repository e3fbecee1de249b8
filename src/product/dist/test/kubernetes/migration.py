"""Moves a control plane with data from etcd to Synod and back, with the commands that it reads from docs/operate/migration.md.

After each move, the store must have the same revision and the same keys, and the API server must return the same objects.
"""
import re
import shutil

import load
from control_plane import ControlPlane
from pods import ROOT, check, step, wait_for

GUIDE = (ROOT / "docs/operate/migration.md").read_text()
# An API server renews its Lease, and removes its address from the Service "kubernetes" while it is stopped. Events expire.
CHANGED_BY_RESTART = re.compile(r"leases/kube-system/apiserver-.*|endpoint(slice)?s/default/kubernetes|events/.*")


def blocks(heading):
    section = GUIDE.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return re.findall(r"```sh\n(.*?)```", section, re.DOTALL)


class Operator:
    """Follows the guide. Only the names and addresses of its examples are replaced."""

    def __init__(self, plane):
        self.plane = plane
        self.variables, self.start_synod = blocks("With kubeadm")
        self.table = dict(re.findall(r"^\| ((?:stop|start) .*?) \| `(.*)` \|$", GUIDE, re.MULTILINE))
        self.members = [f"{each.name}=https://{each.network.address}:2380" for each in plane.machines]
        for machine in plane.machines:
            (machine.root / "operator/scripts").symlink_to(ROOT / "scripts")

    def type(self, commands, machines):
        for machine in machines:
            text = re.sub(r"m1=\S*10\.0\.0\.3:2380", ",".join(self.members), commands)
            text = text.replace("--name m1", f"--name {machine.name}").replace("10.0.0.1", machine.network.address)
            print(machine.run("bash", "-euo", "pipefail", "-c", f"cd /operator\n{self.variables}{text}"), end="", flush=True)

    def stop(self, what, pod, machines):
        self.type(self.table[f"stop {what}"], machines)
        wait_for(f"the end of {pod}", lambda: all(pod not in machine.pods for machine in machines))

    def move(self, source, save, restore, start, inspect):
        plane, first = self.plane, [self.plane.first]
        objects = all_objects(plane.api)
        self.stop("the clients", "kube-apiserver", first)
        revision, keys = all_keys(plane)
        self.type(save, first)
        self.stop(source, "etcd", plane.machines)
        if source == "etcd":
            self.imitate_join()
        for machine in plane.machines[1:]:
            shutil.copy(plane.first.root / "operator/snapshot.db", machine.root / "operator")
        self.type(restore, plane.machines)
        self.type(start, plane.machines)
        plane.wait_for_members()
        self.type(inspect, first)
        new_revision, new_keys = all_keys(plane)
        check(new_revision == revision, f"the revision has changed from {revision} to {new_revision}")
        compare("keys", keys, new_keys)
        self.type(self.table["start the clients"], first)
        plane.wait_for_api_server()
        compare("objects", objects, all_objects(plane.api))
        step(f"{len(keys)} keys at revision {revision} and {len(objects)} objects are unchanged")

    def imitate_join(self):
        """Gives etcd's stopped manifests the flags that kubeadm join writes: each lists only the members that existed at the time."""
        for i, machine in enumerate(self.plane.machines):
            flags = f"--initial-cluster={','.join(self.members[: i + 1])}" + ("\n    - --initial-cluster-state=existing" if i else "")
            manifest = machine.kubernetes / "etcd.yaml"
            manifest.write_text(re.sub("--initial-cluster=.*", flags, manifest.read_text()))


def all_keys(plane):
    """Returns the store's revision, and every key with its value, revisions, version and lease."""
    response = plane.etcdctl("get", "", "--prefix")
    return response["header"]["revision"], {each["key"]: each for each in response["kvs"]}


def all_objects(api):
    """Returns the objects of every resource that the API server stores, including their resourceVersions."""
    objects = {}
    for group in "/api/v1", *(f"/apis/{each['preferredVersion']['groupVersion']}" for each in api.call("GET", "/apis")["groups"]):
        for resource in api.call("GET", group)["resources"]:
            for each in api.list(f"{group}/{resource['name']}") if "watch" in resource["verbs"] else []:
                name = f"{resource['name']}/{each['metadata'].get('namespace', '')}/{each['metadata']['name']}"
                if not CHANGED_BY_RESTART.fullmatch(name):
                    objects[group, name] = each
    return objects


def compare(what, before, after):
    different = sorted(name for name in before.keys() | after.keys() if before.get(name) != after.get(name))
    check(not different, f"{len(different)} {what} were lost, added or changed, such as {different[:10]}")


def check_server(plane, synod):
    check(all(("synod" in each.pods["etcd"].container["image"]) == synod for each in plane.machines), "the guide has started the wrong server")


def test():
    with ControlPlane("migration", 3, synod=False) as plane:
        api, operator, half = plane.api, Operator(plane), load.CONFIG_MAPS // 2
        step("creating objects on etcd")
        load.create_others(api)
        load.create_maps(api, range(half))
        step("moving to Synod")
        save, restore, inspect = blocks("From etcd to Synod")
        operator.move("etcd", save, restore, operator.start_synod, inspect)
        check_server(plane, synod=True)
        step("changing objects on Synod")
        load.scale(api, load.REPLICAS + 10)
        watcher = load.Watcher(api)
        load.create_maps(api, range(half, load.CONFIG_MAPS))
        watcher.expect(["ADDED"], range(half, load.CONFIG_MAPS))
        step("moving back to etcd")
        save, restore = blocks("From Synod to etcd")
        operator.move("Synod", save, restore, operator.table["start etcd"], inspect)
        check_server(plane, synod=False)
        load.check_contents(api)
        load.scale(api, load.REPLICAS + 20)
