"""Runs pods without a container engine, as a kubelet would.

A container gets its manifest's command, variables, user, volumes and probes, in network, mount and PID namespaces of its own. The programs of
this machine take the place of the image. Resource limits and seccomp profiles are not enforced.
"""
import ctypes
import http.client
import itertools
import os
import pathlib
import re
import shutil
import signal
import ssl
import subprocess
import threading
import time

ROOT = pathlib.Path(os.environ["SYNOD_ROOT"])
LOGS = pathlib.Path(os.environ["WORK"]) / "logs" / "kubernetes"
SCRATCH = pathlib.Path(os.environ["WORK"]) / "kubernetes"
# The directories with the programs of etcd's and Kubernetes' images.
TOOLS = [os.path.realpath(os.environ[name]) for name in ("ETCD_BIN", "KUBERNETES_BIN")]
# The Dockerfile's USER.
SYNOD_USER = 1000
CLONE_NEWNET = 0x40000000


class Failure(Exception):
    """A check has failed."""


def check(condition, message):
    if not condition:
        raise Failure(message)


def step(message):
    print(time.strftime("%T"), message, flush=True)


def run(*command, stdin=None, timeout=600):
    """Returns the output of a command that must succeed."""
    result = subprocess.run([str(word) for word in command], input=stdin or "", capture_output=True, text=True, timeout=timeout)
    check(result.returncode == 0, f"{' '.join(map(str, command))[-300:]} failed:\n{result.stdout[-2000:]}{result.stderr[-2000:]}")
    return result.stdout


def wait_for(what, condition, seconds=240):
    """Returns the first true result of the condition."""
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        check(time.monotonic() < deadline, f"waited {seconds} s for {what}")
        time.sleep(0.5)
    return result


def prepare():
    """Creates the bridge and the files that all containers share. The process must have a network namespace of its own."""
    for command in "link set lo up", "link add pods type bridge", "address add 10.77.0.1/24 dev pods", "link set pods up":
        run("ip", *command.split())
    shutil.rmtree(SCRATCH, ignore_errors=True)
    (SCRATCH / "image").mkdir(parents=True)
    for command in "etcd", "synod":
        (SCRATCH / "image" / command).symlink_to(ROOT / "scripts" / command)
    publish({})


def publish(addresses):
    """Replaces the host names that containers can resolve. The file is overwritten in place, because it is mounted."""
    text = "127.0.0.1 localhost\n" + "".join(f"{address} {name}\n" for name, address in addresses.items())
    with open(os.open(SCRATCH / "hosts", os.O_WRONLY | os.O_CREAT, 0o644), "w") as hosts:
        hosts.write(text.ljust(4000) + "\n")


class Network:
    """A network namespace with an address that was never used before."""

    numbers = itertools.count(10)

    def __init__(self):
        number = next(self.numbers)
        self.address, self.link = f"10.77.0.{number}", f"pod{number}"
        self.holder = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec sleep infinity"], stdout=subprocess.PIPE)
        self.holder.stdout.readline()
        self.path = f"/proc/{self.holder.pid}/ns/net"
        run("ip", "link", "add", self.link, "master", "pods", "up", "type", "veth", "peer", "name", "eth0", "netns", self.holder.pid)
        run("nsenter", f"--net={self.path}", "ip", "-batch", "-", stdin=f"link set lo up\naddress add {self.address}/24 dev eth0\nlink set eth0 up\n")

    def enter(self):
        """Moves the calling thread into the namespace."""
        with open(self.path) as namespace:
            check(ctypes.CDLL(None).setns(namespace.fileno(), CLONE_NEWNET) == 0, "setns failed")

    def unplug(self):
        """Drops all packets, as after a power failure, so that nobody sees a connection close."""
        run("ip", "link", "set", self.link, "down")

    def isolate(self, command, mounts, variables, synod, user=0, read_only=False):
        """Returns the command line that runs a command as process 1 of a container. Mounts are (source, target, is read-only)."""
        line = ["nsenter", f"--net={self.path}", "bwrap", "--unshare-pid", "--as-pid-1", "--proc", "/proc", "--dev", "/dev", "--clearenv", "--chdir", "/"]
        if not read_only:
            line += ["--perms", "1777", "--tmpfs", "/tmp"]
        system = ["/usr", "/bin", "/lib", "/lib64", "/sys", "/etc/alternatives", "/etc/ssl", "/etc/passwd", *pathlib.Path("/etc").glob("java*")]
        for path in *system, os.environ["JAVA_HOME"], ROOT:
            line += ["--perms", "755", "--dir", os.path.dirname(path), "--ro-bind-try", path, path]
        programs = [*([SCRATCH / "image"] if synod else []), *TOOLS]
        images = [(source, f"/opt/bin{i}", True) for i, source in enumerate(programs)]
        for source, target, is_read_only in (SCRATCH / "hosts", "/etc/hosts", True), *images, *mounts:
            line += ["--perms", "755", "--dir", os.path.dirname(target), "--ro-bind" if is_read_only else "--bind", source, target]
        inherited = {name: os.environ[name] for name in ("JAVA_HOME", "SYNOD_BUILD", "SYNOD_JAVA_OPTS")}
        path = ":".join(target for _, target, _ in images) + ":/usr/bin:/bin"
        for name, value in {**inherited, "PATH": path, **variables}.items():
            line += ["--setenv", name, value]
        if read_only:
            line += ["--remount-ro", "/"]
        return [str(word) for word in (*line, "setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups", *command)]


class Pod:
    """Runs the init containers and the only main container of a pod, and restarts the latter when it exits or fails a probe. Such events are collected in `incidents`."""

    incidents = []

    def __init__(self, manifest, network, volumes, log, config_maps=None):
        """`volumes` maps the name of each volume to a directory, and `config_maps` the name of each ConfigMap to its data."""
        self.manifest, self.network, self.volumes, self.log = manifest, network, volumes, LOGS / f"{log}.log"
        self.spec = manifest["spec"]
        (self.container,) = self.spec["containers"]
        self.config_maps = config_maps
        self.variables = self.environment(self.container)
        self.is_ready, self.exit_code, self.process = False, None, None
        self.stopping, self.is_killed = threading.Event(), False
        self.thread = threading.Thread(target=self.supervise, daemon=True)
        self.thread.start()

    def environment(self, container):
        return {each["name"]: self.value(each) for each in container.get("env", [])}

    def value(self, variable):
        if "valueFrom" not in variable:
            return variable["value"]
        if reference := variable["valueFrom"].get("configMapKeyRef"):
            return self.config_maps[reference["name"]][reference["key"]]
        section, field = variable["valueFrom"]["fieldRef"]["fieldPath"].split(".")
        return self.manifest[section][field]

    def command_line(self, command, container=None):
        container = container or self.container
        security = {**self.spec.get("securityContext", {}), **container.get("securityContext", {})}
        synod = "synod" in container["image"]
        mounts = [(self.volumes[each["name"]], each["mountPath"], each.get("readOnly", False)) for each in container.get("volumeMounts", [])]
        variables = self.environment(container)
        if limit := container.get("resources", {}).get("limits", {}).get("memory"):
            # The JVM would read this from its control group.
            variables["SYNOD_JAVA_OPTS"] = f"{os.environ['SYNOD_JAVA_OPTS']} -XX:MaxRAM={limit.removesuffix('i')}"
        user = security.get("runAsUser", SYNOD_USER if synod else 0)
        return self.network.isolate(command, mounts, variables, synod, user, security.get("readOnlyRootFilesystem", False))

    def exec(self, *command):
        """Returns the output of a command that runs with the container's files, variables and network."""
        return run(*self.command_line(command))

    def supervise(self):
        self.network.enter()
        for container in self.spec.get("initContainers", []):
            with open(self.log, "ab") as log:
                if subprocess.run(self.command_line(container["command"], container), stdout=log, stderr=log, check=False).returncode:
                    self.incidents.append(f"{self.log.stem} failed in its init container")
                    return
        command = [re.sub(r"\$\((\w+)\)", lambda match: self.variables.get(match[1], match[0]), word) for word in self.container["command"]]
        while True:
            with open(self.log, "ab") as log:
                self.process = subprocess.Popen(self.command_line(command), stdin=subprocess.DEVNULL, stdout=log, stderr=log)
            failed = self.probe_until_end()
            self.is_ready = False
            self.terminate()
            if self.stopping.is_set() or self.spec.get("restartPolicy") == "Never":
                self.exit_code = self.process.returncode
                return
            self.incidents.append(f"{self.log.stem} " + (f"failed its {failed}" if failed else f"exited with {self.process.returncode}"))
            step(self.incidents[-1])
            if self.stopping.wait(10):
                return

    def probe_until_end(self):
        """Returns the probe that has failed too often, or None when the container exits or is stopped."""
        probes = {kind: probe for kind, probe in self.container.items() if kind.endswith("Probe")}
        due = {kind: time.monotonic() + probe.get("initialDelaySeconds", 0) for kind, probe in probes.items()}
        failures = dict.fromkeys(probes, 0)
        while self.process.poll() is None and not self.stopping.wait(0.2):
            for kind in ["startupProbe"] if "startupProbe" in probes else list(probes):
                if time.monotonic() < due[kind]:
                    continue
                probe = probes[kind]
                due[kind] = time.monotonic() + probe.get("periodSeconds", 10)
                failures[kind] = 0 if self.passes(kind) else failures[kind] + 1
                has_failed = failures[kind] >= probe.get("failureThreshold", 3)
                if kind == "readinessProbe":
                    self.is_ready = failures[kind] == 0 or (self.is_ready and not has_failed)
                elif has_failed:
                    return kind
                elif kind == "startupProbe" and failures[kind] == 0:
                    del probes[kind]
        return None

    def passes(self, kind):
        """Runs a probe once. The calling thread must be in the pod's network, unless the probe uses the pod's address."""
        probe = self.container[kind]
        get = probe["httpGet"]
        port = {each.get("name"): each["containerPort"] for each in self.container.get("ports", [])}.get(get["port"], get["port"])
        target = {"host": get.get("host", self.network.address), "port": port, "timeout": probe.get("timeoutSeconds", 1)}
        if get.get("scheme") == "HTTPS":
            connection = http.client.HTTPSConnection(**target, context=unverified_tls())
        else:
            connection = http.client.HTTPConnection(**target)
        try:
            connection.request("GET", get["path"])
            return 200 <= connection.getresponse().status < 400
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()

    def terminate(self):
        for number, seconds in (signal.SIGTERM, self.spec.get("terminationGracePeriodSeconds", 30)), (signal.SIGKILL, 60):
            if self.process.poll() is not None:
                return
            self.send(signal.SIGKILL if self.is_killed else number)
            try:
                self.process.wait(seconds)
            except subprocess.TimeoutExpired:
                step(f"{self.log.stem} did not stop within {seconds} s")

    def send(self, number):
        """Signals process 1 of the container."""
        subprocess.run(["pkill", f"-{int(number)}", "--parent", str(self.process.pid)], check=False)

    def stop(self, kill=False):
        self.is_killed = kill
        self.stopping.set()
        self.thread.join()


def unverified_tls():
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


class Loop:
    """Calls a function twice a second in the background. An exception counts as an incident."""

    def __init__(self, function):
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.repeat, args=[function], daemon=True)
        self.thread.start()

    def repeat(self, function):
        try:
            while not self.stopping.wait(0.5):
                function()
        except Exception as error:
            Pod.incidents.append(f"{function.__qualname__} failed: {error!r}")
            raise

    def stop(self):
        self.stopping.set()
        self.thread.join()
