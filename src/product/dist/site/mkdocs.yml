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
  - Learn Paxos:
      - docs/tutorial.md
      - docs/paxos.md
      - docs/simulations.md
      - docs/course/README.md
      - docs/course/lab.md
  - Write an application:
      - docs/spring.md
      - docs/java.md
      - docs/embedding.md
      - docs/testing.md
      - docs/akka.md
  - Operate a cluster:
      - docs/deployment.md
      - docs/migration.md
      - docs/security.md
      - docs/capacity.md
      - docs/monitoring.md
      - docs/operations.md
      - docs/recovery.md
      - docs/versions.md
  - References:
      - docs/guarantees.md
      - docs/limits.md
      - docs/performance.md
      - docs/commands.md
      - docs/http.md
      - docs/api.md
      - javadoc/README.md
      - docs/etcd.md
      - docs/page.md
      - Settings: source/application.conf.md
      - docs/etcd-flags.md
      - docs/alerts.md
      - docs/metrics.md
      - docs/faq.md
      - CHANGELOG.md
      - docs/dependencies.md
  - Design:
      - docs/architecture.md
      - docs/membership.md
      - docs/verification.md
      - docs/bug-catalog.md
      - docs/decisions/README.md
  - Contributing: CONTRIBUTING.md
