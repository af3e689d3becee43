# The build bundles most npm packages, so users cannot update them. The Go modules are left out because they pin the versions under test.
version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /test/stress/fuzz/fuzzer, /test/stress/mutation/stryker, /test/system/examples/jest]
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      compatible:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
