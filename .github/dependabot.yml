version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: monthly
    ignore:
      # Applications share these libraries with Primacy, so only their patch releases are routine.
      - dependency-name: "org.jgroups:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "com.fasterxml.jackson*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "io.micrometer:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      # Vendors run the compatibility kit on JUnit 5.
      - dependency-name: "org.junit*"
        update-types: ["version-update:semver-major"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
