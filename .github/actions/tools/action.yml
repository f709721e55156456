name: tools
description: Installs the JDK, and what the tests would otherwise skip, in a container of Debian 12.

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: '25'
        cache: maven
    - uses: actions/setup-node@v5
      with:
        node-version: '22'
        package-manager-cache: false
    - run: ./.github/actions/tools/install
      shell: bash
