"""Puts load and faults on a control plane, first on etcd and then on Synod, and compares the storage errors that the API servers log."""
import base64
import collections
import concurrent.futures
import http.client
import json
import random
import re

from control_plane import ControlPlane
from pods import LOGS, Loop, check, step, wait_for

CONFIG_MAPS = 3000
LARGE_SECRETS = 20
LARGE_BYTES = 1_000_000
REPLICAS = 50
MAPS = "/api/v1/namespaces/load/configmaps"
SECRETS = "/api/v1/namespaces/load/secrets"
PODS = "/api/v1/namespaces/load/pods"
DEPLOYMENTS = "/apis/apps/v1/namespaces/load/deployments"

STORAGE_ERROR = re.compile(r"etcd|rpc error|grpc|mvcc|storage ?error|storage is|cacher|compact|watch chan|resource ?version", re.IGNORECASE)
# A member was killed, or the API server has closed a connection that it did not need. Which of these texts appear is a matter of timing.
LOST_CONNECTION = re.compile(r"connection refused|reset by peer|broken pipe|(server|failed): EOF|(was|context) canceled|closed network connection")
# The part of a line that identifies an error. The first pattern that matches applies.
REASONS = [re.compile(each) for each in (r'(etcdserver: [^"\\]*)', r'desc = "?([^"\\]*)', r"\] (.*)", r"(.*)")]


def in_parallel(function, items):
    with concurrent.futures.ThreadPoolExecutor(8) as threads:
        list(threads.map(function, items))


def large(number):
    return base64.b64encode(random.Random(number).randbytes(LARGE_BYTES)).decode()


def create_maps(api, numbers):
    # A repeated request finds the object that its first attempt has created.
    in_parallel(lambda i: api.call("POST", MAPS, {"metadata": {"name": f"map-{i}"}, "data": {"text": f"{i} " * 100}}, accept=[409]), numbers)


def create_others(api):
    """Creates the namespace, the large Secrets, and a Deployment whose pods the controller manager creates."""
    api.call("POST", "/api/v1/namespaces", {"metadata": {"name": "load"}})
    in_parallel(lambda i: api.call("POST", SECRETS, {"metadata": {"name": f"large-{i}"}, "data": {"bytes": large(i)}}, accept=[409]), range(LARGE_SECRETS))
    template = {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "web", "image": "web"}]}}
    api.call("POST", DEPLOYMENTS, {"metadata": {"name": "web"}, "spec": {"selector": {"matchLabels": {"app": "web"}}, "template": template}})
    scale(api, REPLICAS)


def scale(api, replicas):
    api.call("PATCH", f"{DEPLOYMENTS}/web", {"spec": {"replicas": replicas}})
    wait_for(f"{replicas} pods", lambda: api.call("GET", f"{DEPLOYMENTS}/web")["status"].get("replicas") == replicas == len(api.list(PODS)))


class Watcher:
    """Watches the ConfigMaps, and resumes at the last resourceVersion that it has seen. It never lists them again."""

    def __init__(self, api):
        self.api, self.events, self.errors = api, collections.Counter(), []
        self.version = api.call("GET", f"{MAPS}?limit=1")["metadata"]["resourceVersion"]
        self.loop = Loop(self.follow)

    def follow(self):
        connection = self.api.connect()
        try:
            connection.request("GET", f"{MAPS}?watch=true&timeoutSeconds=5&resourceVersion={self.version}")
            response = connection.getresponse()
            for event in map(json.loads, response if response.status == 200 else []):
                if event["type"] == "ERROR":
                    self.errors.append(event["object"])
                    return
                metadata = event["object"]["metadata"]
                check(int(metadata["resourceVersion"]) > int(self.version), f"the watch went back from {self.version} to {metadata}")
                self.version = metadata["resourceVersion"]
                self.events[event["type"], metadata["name"]] += 1
        except (OSError, http.client.HTTPException, ValueError):
            pass
        finally:
            connection.close()

    def expect(self, kinds, numbers):
        """Waits for exactly one event of each kind for each ConfigMap, and ends the watch."""
        expected = collections.Counter((kind, f"map-{i}") for kind in kinds for i in numbers)
        try:
            wait_for("the watch's events", lambda: self.errors or len(self.events) >= len(expected))
        finally:
            self.loop.stop()
        check(not self.errors, f"the watch failed: {self.errors[:1]}")
        check(self.events == expected, f"missing events: {list(expected - self.events)[:5]}, extra events: {list(self.events - expected)[:5]}")


def check_contents(api):
    maps = {each["metadata"]["name"]: each["data"]["text"] for each in api.list(MAPS) if each["metadata"]["name"].startswith("map-")}
    check(maps == {f"map-{i}": f"{i} " * 100 for i in range(CONFIG_MAPS)}, f"the {len(maps)} ConfigMaps differ from those that were created")
    secrets = {each["metadata"]["name"]: each["data"]["bytes"] for each in api.list(SECRETS)}
    check(secrets == {f"large-{i}": large(i) for i in range(LARGE_SECRETS)}, "the Secrets differ from those that were created")


def exercise(plane):
    api = plane.api
    step(f"creating {LARGE_SECRETS} Secrets of {LARGE_BYTES} bytes and {REPLICAS} pods")
    create_others(api)
    wait_for("the namespace's own ConfigMap", lambda: api.list(MAPS))
    watcher = Watcher(api)
    step(f"creating {CONFIG_MAPS} ConfigMaps, and killing the leader meanwhile")
    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        leader = plane.leader()
        creation = thread.submit(create_maps, api, range(CONFIG_MAPS))
        wait_for("a third of the ConfigMaps", lambda: len(watcher.events) > CONFIG_MAPS // 3)
        leader.kill("etcd", meanwhile=creation.result)
    watcher.expect(["ADDED"], range(CONFIG_MAPS))
    plane.wait_for_members()
    step("restarting the API server")
    plane.first.kill("kube-apiserver")
    plane.wait_for_api_server()
    check_contents(api)
    step("changing and deleting objects")
    watcher = Watcher(api)
    changed = range(0, CONFIG_MAPS, 10)
    in_parallel(lambda i: api.call("PATCH", f"{MAPS}/map-{i}", {"data": {"text": "changed"}}), changed)
    in_parallel(lambda i: api.call("DELETE", f"{MAPS}/map-{i}", accept=[404]), changed)
    watcher.expect(["MODIFIED", "DELETED"], changed)
    api.call("DELETE", "/api/v1/namespaces/load")
    wait_for("the namespace's deletion", lambda: api.send("GET", "/api/v1/namespaces/load")[0] == 404, seconds=600)
    left = [base64.b64decode(each["key"]) for each in plane.etcdctl("get", "--prefix", "--keys-only", "/registry/")["kvs"]]
    check(not [key for key in left if b"/load/" in key], "keys of the deleted namespace remain")


def storage_errors(plane):
    """Returns the kinds of warnings and errors about storage in the API server's log, each with an example."""
    kinds = {}
    for line in (LOGS / f"{plane.first.label}-kube-apiserver.log").read_text(errors="replace").splitlines():
        if re.match(r'[WEF]\d{4} |\{"level":"(warn|error)', line) and STORAGE_ERROR.search(line) and not LOST_CONNECTION.search(line):
            reason = next(match[1] for pattern in REASONS if (match := pattern.search(line)))
            kinds.setdefault(re.sub(r"\d+", "N", reason), line)
    return kinds


def test():
    errors = {}
    for name in "etcd", "synod":
        step(f"starting a control plane on {name}")
        with ControlPlane(f"load-{name}", 3, synod=name == "synod") as plane:
            exercise(plane)
            errors[name] = storage_errors(plane)
        step(f"storage errors with {name}: {sorted(errors[name])}")
    extra = [line for kind, line in errors["synod"].items() if kind not in errors["etcd"]]
    check(not extra, "the API server logged storage errors that it does not log with etcd:\n" + "\n".join(extra))
