# Runs the two commands of the README on a new checkout, and then the long tier.
name: build

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # With only a JDK, as a new user has.
  readme:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: '25'
          cache: maven
      - run: ./scripts/palisade demo
      - run: ./mvnw verify
      - name: Keep the reports of the tests
        if: failure() || cancelled()
        uses: actions/upload-artifact@v6
        with:
          name: readme-reports
          path: '**/target/*-reports/'
          retention-days: 14

  # With etcd and the other tools. A skipped test of a guarantee fails it.
  both-tiers:
    runs-on: ubuntu-24.04
    # The tests unpack Debian's packages. Partitions and small disks need the privileges, and killed
    # nodes need a process that reaps them.
    container:
      image: buildpack-deps:bookworm-scm
      options: --init --privileged
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
      - run: ./mvnw verify -Pboth -Dtests.skipNoGuarantee
      - name: Keep the reports of the tests
        if: failure() || cancelled()
        uses: actions/upload-artifact@v6
        with:
          name: both-tiers-reports
          path: '**/target/*-reports/'
          retention-days: 14
