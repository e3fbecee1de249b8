"""Installs the Helm chart on a real API server, whose controllers create the pods, and runs these pods through restarts, scaling and a restore.

The class Node stands in for the scheduler, the kubelet, the volume provisioner and the cluster's DNS.
"""
import base64
import json
import os
import re
import shutil
import subprocess
import threading
import time

from control_plane import ControlPlane
from pods import ROOT, SCRATCH, Loop, Network, Pod, check, publish, run, step, wait_for

CHART = ROOT / "src/product/dist/helm/synod"
CORE = "/api/v1/namespaces/store"
MEMBERS = ["synod-0", "synod-1", "synod-2"]
ADDED = ["synod-3", "synod-4"]


class Node:
    """Runs the pods of the namespace, each at a new address, except for those named in `held`."""

    def __init__(self, api):
        self.api, self.pods, self.reported, self.held = api, {}, {}, set()
        self.lock = threading.Lock()
        api.call("POST", "/api/v1/nodes", {"metadata": {"name": "node"}})
        self.loop = Loop(self.synchronize)

    def synchronize(self):
        with self.lock:
            for manifest in self.api.list(f"{CORE}/pods"):
                name, uid = manifest["metadata"]["name"], manifest["metadata"]["uid"]
                if "deletionTimestamp" in manifest["metadata"]:
                    self.remove(name, uid)
                elif name in self.pods:
                    self.report(name, self.pods[name])
                elif name not in self.held:
                    self.api.call("POST", f"{CORE}/pods/{name}/binding", {"metadata": {"name": name}, "target": {"name": "node"}})
                    volumes = {each["name"]: self.volume(manifest, each) for each in manifest["spec"]["volumes"]}
                    config_maps = {each["metadata"]["name"]: each.get("data") for each in self.api.list(f"{CORE}/configmaps")}
                    self.pods[name] = Pod(manifest, Network(), volumes, f"chart-{name}", config_maps)
            publish(self.names())

    def remove(self, name, uid):
        if pod := self.pods.pop(name, None):
            pod.stop()
            pod.network.unplug()
        self.api.call("DELETE", f"{CORE}/pods/{name}", {"gracePeriodSeconds": 0, "preconditions": {"uid": uid}}, accept=[404, 409])

    def volume(self, manifest, volume):
        claim = volume.get("persistentVolumeClaim")
        directory = SCRATCH / "volumes" / (claim["claimName"] if claim else f"{manifest['metadata']['uid']}-{volume['name']}")
        directory.mkdir(parents=True, exist_ok=True)
        os.chown(directory, 0, manifest["spec"]["securityContext"]["fsGroup"])
        directory.chmod(0o2775)
        if secret := volume.get("secret"):
            for file, content in self.api.call("GET", f"{CORE}/secrets/{secret['secretName']}")["data"].items():
                (directory / file).write_bytes(base64.b64decode(content))
                (directory / file).chmod(secret["defaultMode"])
        return directory

    def report(self, name, pod):
        status = {
            "phase": {None: "Running", 0: "Succeeded"}.get(pod.exit_code, "Failed"),
            "podIP": pod.network.address,
            "podIPs": [{"ip": pod.network.address}],
            "conditions": [{"type": "Ready", "status": str(pod.is_ready)}],
        }
        if self.reported.get(name) != status:
            self.api.call("PATCH", f"{CORE}/pods/{name}/status", {"status": status}, accept=[404])
            self.reported[name] = status

    def names(self):
        """Derives host names from the EndpointSlices. Without kube-proxy, a Service's name leads directly to one of its pods."""
        names = {}
        for each in self.api.list("/apis/discovery.k8s.io/v1/namespaces/store/endpointslices"):
            service = f"{each['metadata']['labels']['kubernetes.io/service-name']}.store.svc"
            for endpoint in each["endpoints"] or []:
                if endpoint["conditions"]["ready"]:
                    name = f"{endpoint['hostname']}.{service}.cluster.local" if "hostname" in endpoint else service
                    names[name] = endpoint["addresses"][0]
        return names

    def lose(self, names):
        """Cuts the power of the pods' machines. Their successors do not start while they are in `held`."""
        with self.lock:
            self.held |= set(names)
            lost = [self.pods.pop(name) for name in names]
            for pod in lost:
                pod.network.unplug()
            for name, pod in zip(names, lost):
                pod.stop(kill=True)
                self.remove(name, pod.manifest["metadata"]["uid"])

    def wait_until_ready(self, names):
        wait_for(f"the readiness of {names}", lambda: all(name in self.pods and self.pods[name].is_ready for name in names))

    def stop(self):
        self.loop.stop()
        for pod in self.pods.values():
            pod.stop(kill=True)


def check_restore_runs_once():
    """Runs the init container's script on local directories, with `echo` in place of Synod."""
    root = SCRATCH / "restore-once"

    def install(file="a.db"):
        rendered = run("helm", "template", "synod", CHART, f"--set=restore.file={file},restore.claim=old,tls.enabled=false")
        script, restore_id = re.search(r'initContainers:.*?- \|\n(.*?) env:.*?RESTORE_ID, value: "(\w+)"', rendered, re.S).groups()
        script = re.sub(r"/(data|restore)\b", r"./\1", script).replace("exec synod", "echo")
        variables = {**os.environ, "RESTORE_ID": restore_id, "POD_NAME": "synod-0", "FILE": file}
        return lambda: subprocess.run(["bash", "-c", script], cwd=root, env=variables, capture_output=True, text=True, check=False)

    for volume in "data", "restore":
        (root / volume).mkdir(parents=True)
    start = install()
    check("a.db" in start().stdout and "a.db" in start().stdout, "an interrupted restore is not repeated")
    shutil.rmtree(root / "data")
    (root / "data").mkdir()
    refused = install()()  # A tool such as Argo CD renders the chart again.
    check(refused.returncode == 1 and "has lost its volume" in refused.stderr, "the old backup is restored onto a lost volume")
    check("b.db" in install("b.db")().stdout, "a new installation cannot restore a later backup")
    (root / "data/synod-0/synod-0").mkdir(parents=True)
    started = install("b.db")()
    check(started.returncode == 0 and not started.stdout, "a member that has started does not skip the restore")


class Release:
    def __init__(self, plane, node):
        self.api, self.node, self.written = plane.api, node, 0
        self.target = [f"--kubeconfig={plane.kubeconfig}", "--namespace=store"]

    def kubectl(self, *arguments, stdin=None):
        return run("kubectl", *self.target, f"--cache-dir={SCRATCH}/cache", *arguments, stdin=stdin)

    def upgrade(self, *values):
        return ["helm", *self.target, "upgrade", "--install", "synod", CHART, "--reuse-values", *(f"--set={each}" for each in values)]

    def check_data(self, names):
        """Writes a key through each member, and checks that it has all keys that were ever written."""
        self.node.wait_until_ready(names)
        for name in names:
            self.written += 1
            self.node.pods[name].exec("etcdctl", "--command-timeout=30s", "put", f"key-{self.written}", name)
            found = json.loads(self.node.pods[name].exec("etcdctl", "--command-timeout=30s", "get", "--prefix", "key-", "--write-out=json"))
            check(found["count"] == self.written, f"{name} has {found['count']} of {self.written} keys")

    def validate(self):
        step("validating variants of the chart, and the Spring example's manifest")
        run("helm", "lint", "--strict", CHART)
        check_restore_runs_once()
        for values in (
            "replicas=1,tls.enabled=false,backup.enabled=true,backup.existingClaim=shared,restore.file=a.db,restore.claim=old",
            "replicas=5,storage.className=fast,backup.enabled=true,backup.className=slow,priorityClassName=high,nodeSelector.disk=ssd",
            "tls.existingSecrets.peer=a,tls.existingSecrets.server=b,tls.existingSecrets.client=c,extraArgs={--auto-compaction-retention=1h}",
        ):
            rendered = run("helm", *self.target, "template", "variant", CHART, f"--set={values}")
            self.kubectl("create", "--dry-run=server", "--validate=strict", "--warnings-as-errors", "--filename=-", stdin=rendered)
        self.kubectl("create", "--dry-run=server", "--validate=strict", "--warnings-as-errors", f"--filename={ROOT}/examples/spring/kubernetes.yaml")
        monitor = run("helm", "template", "synod", CHART, "--set=podMonitor.enabled=true,podMonitor.labels.release=prometheus", "--show-only=templates/pod-monitor.yaml")
        check('release: "prometheus"' in monitor and "port: metrics" in monitor, f"unexpected PodMonitor: {monitor}")

    def install(self):
        step("installing the chart")
        run(*self.upgrade("backup.enabled=true", "backup.keep=2", "backup.interval=10s"))
        self.check_data(MEMBERS)
        self.node.pods["synod-0"].exec("etcdctl", "--command-timeout=30s", "endpoint", "health", "--cluster")
        self.check_refused("tls.enabled=false", "cannot be changed")
        self.check_refused("backup.enabled=false", "--cascade=orphan")
        self.check_refused("restore.file=a.db", "only to a new installation")

    def check_refused(self, value, reason):
        refused = subprocess.run(self.upgrade(value), capture_output=True, text=True, check=False)
        check(reason in refused.stderr, f"{value} was not refused: {refused.stderr}")

    def resize(self, names, *values):
        step(f"scaling to {len(names)} members")
        run(*self.upgrade(f"replicas={len(names)}", *values))
        self.kubectl("rollout", "status", "statefulset/synod", "--timeout=400s")
        members = json.loads(self.node.pods["synod-0"].exec("etcdctl", "--command-timeout=30s", "member", "list", "--write-out=json"))["members"]
        check(len(members) == len(names) and not any(each.get("isLearner") for each in members), f"expected the voters {names}, but found {members}")
        wait_for("the end of the other pods", lambda: not any(name in self.node.pods for name in ADDED if name not in names))
        self.check_data(names)

    def scale(self):
        """Grows, shrinks, and grows again with the volumes of the removed members, while a client writes."""
        before = dict(self.node.pods)
        writer = Loop(lambda: before["synod-0"].exec("etcdctl", "--command-timeout=10s", "put", "scaling", "yes"))
        try:
            self.resize(MEMBERS + ADDED)
            self.resize(MEMBERS)
            # A removed member exits before its pod is deleted.
            Pod.incidents[:] = [each for each in Pod.incidents if each not in [f"chart-{name} exited with 0" for name in ADDED]]
            self.resize(MEMBERS + ADDED)
        finally:
            writer.stop()
        check(all(self.node.pods[name] is before[name] for name in MEMBERS), "scaling has restarted a member")

    def lose_one(self):
        step("losing a machine")
        self.node.lose(["synod-1"])
        self.check_data(["synod-0", "synod-2"])
        budget = "/apis/policy/v1/namespaces/store/poddisruptionbudgets/synod"
        wait_for("the disruption budget", lambda: self.api.call("GET", budget)["status"]["currentHealthy"] == 2)
        status, _ = self.api.send("POST", f"{CORE}/pods/synod-0/eviction", {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "synod-0"}})
        check(status == 429, f"the eviction of a second member was answered with {status}")
        self.node.held.clear()
        self.check_data(MEMBERS)

    def lose_all(self):
        step("losing all machines, and starting the pods in reverse order")
        self.node.lose(MEMBERS)
        self.node.held.remove("synod-2")
        alone = wait_for("a new pod", lambda: self.node.pods.get("synod-2"))
        wait_for("the startup probe of a member without a quorum", lambda: alone.passes("startupProbe"))
        time.sleep(5)
        check(alone.passes("livenessProbe") and not alone.passes("readinessProbe"), "a member without a quorum must be live and not ready")
        self.node.held.remove("synod-1")
        self.check_data(["synod-2", "synod-1"])
        self.node.held.clear()
        self.check_data(MEMBERS)

    def roll(self):
        step("upgrading the release")
        secrets, before = self.kubectl("get", "secret", "synod-peer", "--output=jsonpath={.data}"), dict(self.node.pods)
        run(*self.upgrade("extraArgs={--auto-compaction-retention=1h}"))
        self.kubectl("rollout", "status", "statefulset/synod", "--timeout=400s")
        check(all(before[name].exit_code in (0, 143) for name in MEMBERS), "a member was not replaced, or did not stop on SIGTERM")
        check(secrets == self.kubectl("get", "secret", "synod-peer", "--output=jsonpath={.data}"), "the upgrade has changed the certificates")
        self.check_data(MEMBERS)

    def restore(self):
        step("restoring a scheduled backup into a new installation")
        volume = SCRATCH / "volumes/backup-synod-0"
        since = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(time.time() + 1))
        wait_for("a new backup", lambda: any(file.name > since for file in volume.glob("synod-0/*.db")))
        run("helm", *self.target, "uninstall", "synod")
        self.kubectl("delete", "pods", "--all")
        files = sorted(volume.glob("synod-0/*.db"))
        check(len(files) == 2, f"expected two backups, but found {files}")
        run("etcdutl", "snapshot", "status", files[-1])
        values = f"replicas=1,backup.enabled=true,restore.file={files[-1].relative_to(volume)}"
        self.check_refused(values, "a restore needs empty volumes")
        for claim in (SCRATCH / "volumes").glob("data-*"):
            self.kubectl("delete", "persistentvolumeclaim", claim.name)
            shutil.rmtree(claim)
        run(*self.upgrade(values))
        self.check_data(["synod-0"])
        self.resize(MEMBERS, "restore.file=")
        check(all(file.exists() for file in files), "the new cluster has deleted a backup of the old one")


def test():
    with ControlPlane("chart", 1, synod=False) as plane:
        labels = {f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "warn")}
        plane.api.call("POST", "/api/v1/namespaces", {"metadata": {"name": "store", "labels": labels}})
        node = Node(plane.api)
        try:
            release = Release(plane, node)
            release.validate()
            release.install()
            release.lose_one()
            release.lose_all()
            release.roll()
            release.scale()
            release.restore()
        finally:
            node.stop()
