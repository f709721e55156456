# Runs the two commands of the README on a new checkout.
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
  build:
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
        if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-reports
          path: '**/target/*-reports/'
          retention-days: 14
