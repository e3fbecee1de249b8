version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      # Akka is pinned by its licence: see docs/reference/dependencies.md.
      - dependency-name: "com.typesafe.akka:*"
      # pom.xml gives the reason.
      - dependency-name: "net.jqwik:*"
      # Agrona 2 needs access to the JDK's internal packages.
      - dependency-name: "org.agrona:agrona"
        update-types: ["version-update:semver-major"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
