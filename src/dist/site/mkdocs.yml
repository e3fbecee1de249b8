# The configuration of the documentation site. scripts/dev/site builds it from the files that collect.py gathers.
site_name: Synod
use_directory_urls: false
theme:
  name: material
  # Web fonts would be loaded from another site.
  font: false
markdown_extensions:
  - tables
  - fenced_code
  - codehilite
  - meta
  - toc:
      permalink: true
nav:
  - README.md
  - Recorded run: play/index.html
  - Sandbox: play/sandbox.html
  - Tutorials:
      - docs/tutorial.md
      - docs/spring.md
      - docs/java.md
      - docs/course/README.md
  - How-to guides:
      - docs/deployment.md
      - docs/migration.md
      - docs/security.md
      - docs/operations.md
      - docs/monitoring.md
      - docs/recovery.md
      - docs/capacity.md
      - docs/limits.md
      - docs/versions.md
      - docs/embedding.md
      - docs/testing.md
      - docs/akka.md
  - Reference:
      - docs/guarantees.md
      - docs/etcd.md
      - docs/http.md
      - docs/commands.md
      - Settings: source/application.conf.md
      - docs/metrics.md
      - docs/page.md
      - docs/api.md
      - javadoc/README.md
      - docs/dependencies.md
      - CHANGELOG.md
  - Explanation:
      - docs/faq.md
      - docs/paxos.md
      - docs/architecture.md
      - docs/verification.md
      - docs/bug-catalog.md
      - docs/performance.md
      - docs/decisions/README.md
  - Contributing: CONTRIBUTING.md
