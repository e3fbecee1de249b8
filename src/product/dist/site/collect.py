"""Collects the input of MkDocs for scripts/dev/site. Usage: collect.py REPOSITORY DIRECTORY"""

import json
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request
import zipfile
from pathlib import Path

ROOT, OUT = (Path(argument).resolve() for argument in sys.argv[1:])
SYNOD = str(ROOT / "scripts/synod")
LINK = re.compile(r"\]\(([^)\s#:]+)(#[^)\s]*)?\)")
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def write(path, text):
    (OUT / path).parent.mkdir(parents=True, exist_ok=True)
    (OUT / path).write_text(text)


def copy_documents():
    shutil.copytree(ROOT / "docs", OUT / "docs")
    for document in [*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md")]:
        text = LINK.sub(lambda link: site_link(document, link), document.read_text())
        write(document.relative_to(ROOT), text)


def site_link(document, link):
    """Turns a linked source file or directory into a page, and returns the link to that page."""
    target = (document.parent / link[1]).resolve()
    if (target / "README.md").exists():
        return f"]({link[1]}/README.md)"
    if target.suffix in (".md", ".gif", ".png", ".svg"):
        return link[0]
    path = target.relative_to(ROOT)
    if target.is_dir():
        files = subprocess.check_output(["git", "ls-files"], cwd=target, text=True).split()
        body = "".join(f"- `{name}`\n" for name in files)
    else:
        body = f"````{target.suffix[1:]}\n{target.read_text()}````\n"
    # MkDocs omits names that begin with a dot.
    page = "source/" + str(path).lstrip(".") + ".md"
    write(page, f"---\nsearch:\n  exclude: true\n---\n# {path}\n\n{body}")
    return f"]({'../' * (len(document.relative_to(ROOT).parts) - 1)}{page})"


def built_files(pattern):
    """Finds files that the modules have built. It ignores what a module has left behind when it moved."""
    return sorted(file for pom in ROOT.glob("src/*/*/pom.xml") for file in pom.parent.glob(f"target/{pattern}"))


def copy_javadoc():
    index = "# Javadoc\n\nThese artifacts contain the [supported API](../docs/reference/api.md).\n\n"
    for jar in built_files("*-javadoc.jar"):
        artifact = jar.name.rsplit("-", 2)[0]
        zipfile.ZipFile(jar).extractall(OUT / "javadoc" / artifact)
        index += f"- [{artifact}]({artifact}/index.html)\n"
    write("javadoc/README.md", index)


def copy_page():
    """Copies the live page and the sandbox, and makes them read files instead of asking a server."""
    for file in built_files("classes/synod/page/*"):
        write(f"play/{file.name}", file.read_text().replace('"/page/', '"'))
    replace("play/index.html", '"main.js"', '"playback.js"')
    replace("play/playback.js", "'/data'", "'recording.jsonl'")
    replace("play/sandbox.js", "`/data?${new URLSearchParams({ rule, schedule })}`", "`${rule}.json`")
    replace("play/sandbox.html", '<section aria-labelledby="own-title">', "<section hidden>")


def replace(path, old, new):
    text = (OUT / path).read_text()
    if old not in text:
        sys.exit(f"{path} no longer contains {old}: update {__file__}")
    write(path, text.replace(old, new))


def copy_stories():
    with subprocess.Popen([SYNOD, "sandbox", "--page"], stdout=subprocess.PIPE, text=True) as sandbox:
        try:
            url = re.search(r"http://[^/]+/", sandbox.stdout.readline())[0]
            for rule in re.findall(r'name="rule" value="(\w+)"', (OUT / "play/sandbox.html").read_text()):
                write(f"play/{rule}.json", json.dumps(json.load(HTTP.open(f"{url}data?rule={rule}"))))
        finally:
            sandbox.terminate()


def record_run():
    with tempfile.TemporaryDirectory() as directory:
        cluster = [SYNOD, "cluster", "--dir", f"{directory}/cluster"]
        try:
            started = subprocess.check_output([*cluster, "start", "--free-ports"], text=True)
            record(dict(re.findall(r"(n\d) +(http\S+)", started)))
        finally:
            subprocess.run([*cluster, "stop"], stdout=subprocess.DEVNULL)


def record(nodes):
    """Records the events of a short run with failures, in the format of the page's recorder.js."""
    entries = [{"synodRecording": 1}]

    def add(**entry):
        entries.append({"at": int(time.time() * 1000), **entry})

    def follow():
        for line in HTTP.open(nodes["n1"] + "/v1/events"):
            if line.startswith(b"data:"):
                add(event=json.loads(line[5:]))

    def status():
        return json.load(HTTP.open(nodes["n1"] + "/v1/status"))

    def stop(node, role, seconds):
        body = json.dumps({"role": role, "downtime": f"{seconds}s"}).encode()
        HTTP.open(urllib.request.Request(nodes[node] + "/v1/chaos/kill", body, {"Content-Type": "application/json"}))

    def put_for(seconds):
        for _ in range(seconds):
            HTTP.open(urllib.request.Request(nodes["n2"] + "/v1/kv/time?timeout=30s", time.ctime().encode(), method="PUT"))
            time.sleep(1)

    add(status={key: value for key, value in status().items() if key in ("cluster", "config")})
    threading.Thread(target=follow, daemon=True).start()
    put_for(5)
    stop(status()["leader"]["proposer"], "proposer", 5)
    put_for(7)
    stop("n3", "acceptor", 16)
    stop("n4", "acceptor", 16)
    put_for(5)
    stop("n5", "acceptor", 5)
    put_for(10)
    write("play/recording.jsonl", "".join(json.dumps(entry, separators=(",", ":")) + "\n" for entry in list(entries)))


copy_documents()
copy_javadoc()
copy_page()
copy_stories()
record_run()
