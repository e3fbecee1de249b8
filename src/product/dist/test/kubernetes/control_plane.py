"""A control plane from the certificates and static pods that kubeadm generates. Every machine runs a member; the first also runs Kubernetes."""
import base64
import http.client
import json
import shutil
import ssl
import threading

from pods import SCRATCH, Loop, Network, Pod, check, run, wait_for

PKI = "/etc/kubernetes/pki"
ETCDCTL = ["etcdctl", f"--cacert={PKI}/etcd/ca.crt", f"--cert={PKI}/etcd/healthcheck-client.crt", f"--key={PKI}/etcd/healthcheck-client.key"]
# The patch that docs/operate/deployment.md gives for kubeadm.
SYNOD_PATCH = {"spec": {"containers": [{"name": "etcd", "image": "synod", "securityContext": {"runAsUser": 0}}]}}


class Machine:
    """Has its own address, /etc/kubernetes, /var/lib and working directory /operator, and runs the pods in /etc/kubernetes/manifests."""

    def __init__(self, plane, name):
        self.name, self.label, self.network = name, f"{plane}-{name}", Network()
        self.root = SCRATCH / self.label
        for directory in "etc/kubernetes/manifests", "var/lib", "operator/patches":
            (self.root / directory).mkdir(parents=True)
        self.kubernetes = self.root / "etc/kubernetes"
        self.pods, self.texts, self.kubelet = {}, {}, None
        self.lock = threading.Lock()

    def run(self, *command, synod=False, variables=None):
        mounts = [(self.root / path, f"/{path}", False) for path in ("etc/kubernetes", "var/lib", "operator")]
        return run(*self.network.isolate(command, mounts, variables or {}, synod))

    def start(self):
        self.kubelet = Loop(self.synchronize)

    def synchronize(self):
        with self.lock:
            try:
                texts = {path.stem: text for path in (self.kubernetes / "manifests").glob("*.yaml") if (text := path.read_text())}
            except FileNotFoundError:
                return
            for name in [name for name in self.pods if texts.get(name) != self.texts[name]]:
                self.pods[name].stop()
                del self.pods[name]
            for name in texts.keys() - self.pods.keys():
                manifest = json.loads(run("kubectl", "patch", "--local", "--filename=-", "--type=merge", "--patch={}", "--output=json", stdin=texts[name]))
                volumes = {each["name"]: self.root / each["hostPath"]["path"].lstrip("/") for each in manifest["spec"]["volumes"]}
                for each in manifest["spec"]["volumes"]:
                    if each["hostPath"]["type"] == "DirectoryOrCreate":
                        volumes[each["name"]].mkdir(parents=True, exist_ok=True)
                # The other mounts, for plugins and public CAs, are unused and lie in read-only directories.
                container = manifest["spec"]["containers"][0]
                container["volumeMounts"] = [each for each in container["volumeMounts"] if each["mountPath"].startswith(("/etc/kubernetes", "/var/lib"))]
                self.pods[name], self.texts[name] = Pod(manifest, self.network, volumes, f"{self.label}-{name}"), texts[name]

    def kill(self, name, meanwhile=lambda: None):
        """Kills a pod with SIGKILL, and lets it start again after `meanwhile` has returned."""
        with self.lock:
            self.pods.pop(name).stop(kill=True)
            meanwhile()

    def is_ready(self, name):
        pod = self.pods.get(name)
        return pod is not None and pod.is_ready

    def stop(self):
        if self.kubelet:
            self.kubelet.stop()
        for pod in self.pods.values():
            pod.stop(kill=True)


class ControlPlane:
    """Use it in a `with` statement, which waits until the API server is ready."""

    def __init__(self, name, size, synod):
        self.machines = [Machine(name, f"cp{i + 1}") for i in range(size)]
        self.first = self.machines[0]
        self.endpoints = ",".join(f"https://{machine.network.address}:2379" for machine in self.machines)
        for machine in self.machines:
            self.generate(machine, synod)
        (self.first.kubernetes / "manifests/kube-scheduler.yaml").unlink()
        self.kubeconfig = self.first.kubernetes / "super-admin.conf"
        self.api = Api(self.first.network.address, self.kubeconfig)

    def generate(self, machine, synod):
        def arguments(**flags):
            return {"extraArgs": [{"name": name.replace("_", "-"), "value": value} for name, value in flags.items()]}

        etcd = arguments(initial_cluster=",".join(f"{each.name}=https://{each.network.address}:2380" for each in self.machines))
        if synod:
            (machine.root / "operator/patches/etcd.json").write_text(json.dumps(SYNOD_PATCH))
        else:
            # kubeadm chooses the flags by the version of etcd.
            etcd["imageTag"] = run("etcd", "--version").split()[2] + "-0"
        documents = [
            {
                "kind": "InitConfiguration",
                "localAPIEndpoint": {"advertiseAddress": machine.network.address},
                "nodeRegistration": {"name": machine.name, "criSocket": "unix:///none"},
                "patches": {"directory": "/operator/patches"},
            },
            {
                "kind": "ClusterConfiguration",
                "kubernetesVersion": run("kubeadm", "version", "--output=short").strip(),
                "etcd": {"local": etcd},
                # A single API server stands in for three, so it uses all members. It compacts often enough to do so during a test.
                "apiServer": arguments(etcd_servers=self.endpoints, etcd_compaction_interval="1m"),
                # No kubelet renews the leases of nodes. The controller manager would exit with its lease whenever the API server is away.
                "controllerManager": arguments(controllers="*,-node-lifecycle-controller", leader_elect="false", kube_api_qps="200"),
            },
        ]
        (machine.root / "operator/kubeadm.yaml").write_text("\n---\n".join(json.dumps({"apiVersion": "kubeadm.k8s.io/v1beta4", **each}) for each in documents))
        phases = ["certs all", "kubeconfig all", "control-plane all"]
        if machine is not self.first:
            phases = ["certs etcd-server", "certs etcd-peer", "certs etcd-healthcheck-client"]
            (machine.kubernetes / "pki/etcd").mkdir(parents=True)
            for file in "ca.crt", "ca.key":
                shutil.copy(self.first.kubernetes / "pki/etcd" / file, machine.kubernetes / "pki/etcd")
        for phase in *phases, "etcd local":
            machine.run("kubeadm", "init", "phase", *phase.split(), "--config=/operator/kubeadm.yaml")

    def __enter__(self):
        # The API server exits if its storage is not ready within 20 s, so it starts after the members.
        held = sorted((self.first.kubernetes / "manifests").glob("kube-*.yaml"))
        try:
            for path in held:
                path.rename(path.with_suffix(".held"))
            for machine in self.machines:
                machine.start()
            self.wait_for_members()
            for path in held:
                path.with_suffix(".held").rename(path)
                self.wait_for_api_server()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for machine in self.machines:
            machine.stop()

    def wait_for_members(self):
        wait_for("the members' readiness probes", lambda: all(machine.is_ready("etcd") for machine in self.machines))

    def wait_for_api_server(self):
        wait_for("the API server's readiness probe", lambda: self.first.is_ready("kube-apiserver"))

    def etcdctl(self, *arguments):
        return json.loads(self.first.run(*ETCDCTL, f"--endpoints={self.endpoints}", "--command-timeout=60s", "--write-out=json", *arguments))

    def leader(self):
        statuses = [each["Status"] for each in self.etcdctl("endpoint", "status")]
        return next(machine for machine, status in zip(self.machines, statuses) if status["leader"] == status["header"]["member_id"])


class Api:
    """A client of the API server, with one connection for each thread."""

    def __init__(self, address, kubeconfig):
        self.address, self.local = address, threading.local()
        config = json.loads(run("kubectl", f"--kubeconfig={kubeconfig}", "config", "view", "--raw", "--output=json"))
        identity = kubeconfig.with_suffix(".pem")
        identity.write_bytes(b"".join(base64.b64decode(config["users"][0]["user"][f"client-{part}-data"]) for part in ("certificate", "key")))
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self.tls.load_verify_locations(kubeconfig.parent / "pki/ca.crt")
        self.tls.load_cert_chain(identity)

    def connect(self):
        return http.client.HTTPSConnection(self.address, 6443, context=self.tls, timeout=90)

    def send(self, method, path, body=None):
        """Returns the status and the body of the response. The status is 0 if the connection fails."""
        if not hasattr(self.local, "connection"):
            self.local.connection = self.connect()
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        try:
            self.local.connection.request(method, path, body and json.dumps(body), {"Content-Type": kind})
            response = self.local.connection.getresponse()
            return response.status, json.load(response)
        except (OSError, http.client.HTTPException, ValueError) as error:
            self.local.connection.close()
            return 0, repr(error)

    def call(self, method, path, body=None, accept=()):
        """Repeats a request while the server is unavailable, as Kubernetes' clients do. A status in `accept` is not a failure."""

        def answer():
            status, result = self.send(method, path, body)
            return 0 < status < 500 and status != 429 and (status, result)

        status, result = wait_for(f"an answer to {method} {path}", answer)
        check(status < 300 or status in accept, f"{method} {path}: {status} {result}")
        return result

    def list(self, path):
        """Reads all objects in pages."""
        page = self.call("GET", f"{path}?limit=500")
        items = page["items"]
        while token := page["metadata"].get("continue"):
            page = self.call("GET", f"{path}?limit=500&continue={token}")
            items += page["items"]
        return items
