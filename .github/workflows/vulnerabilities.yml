# Checks the libraries of the package for known vulnerabilities. This is not part of .ci/run, because it needs an online
# database, and its result changes without a commit. SECURITY.md describes what the scan cannot see.
name: Vulnerabilities

on:
  pull_request:
    paths: [pom.xml, "src/*/*/pom.xml", .github/workflows/vulnerabilities.yml]
  schedule:
    - cron: "43 4 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  scan:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Build the software bill of materials
        run: |
          ./mvnw -B -q package -DskipTests -Psbom
          cp target/synod-*.cdx.json target/scanned.cdx.json
      - name: Scan it
        uses: google/osv-scanner-action/osv-scanner-action@v2.7.1
        with:
          scan-args: --lockfile=target/scanned.cdx.json
