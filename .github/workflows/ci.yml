name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  checks:
    uses: ./.github/workflows/job.yml
    with:
      job: checks

  tests:
    needs: checks
    strategy:
      fail-fast: false
      matrix:
        job: [quick, dnt, runtimes]
    uses: ./.github/workflows/job.yml
    with:
      job: ${{ matrix.job }}

  slow:
    needs: checks
    strategy:
      fail-fast: false
      matrix:
        job: [slow-package, slow-systems, slow-rest]
    uses: ./.github/workflows/job.yml
    with:
      job: ${{ matrix.job }}
      minutes: 60

  # The tasks replace @std/assert with support/assert.ts.
  std-assert:
    needs: checks
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - run: >-
          bash .ci/deno test -A --no-check --coverage --ignore='**/*_slow_test.ts,**/*_nightly_test.ts'
          tests/core tests/wire tests/host tests/jobs

  systems:
    needs: checks
    # A release waits only for Linux.
    if: github.ref_type != 'tag'
    strategy:
      fail-fast: false
      matrix:
        include:
          - { job: quick, os: macos-latest }
          - { job: npm, os: macos-latest }
          - { job: quick, os: windows-latest }
    uses: ./.github/workflows/job.yml
    with:
      job: ${{ matrix.job }}
      os: ${{ matrix.os }}

  # The demo and the install from git, in each system's own shell. On Linux, the slow tests run them.
  readme:
    needs: checks
    if: github.ref_type != 'tag'
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: "26"
      - run: npx -y deno@2 task demo
      - run: npm install --allow-git=root "git+$(node -p 'url.pathToFileURL(process.env.GITHUB_WORKSPACE).href')"
        working-directory: ${{ runner.temp }}
      - run: npx --no -- democracy --version
        working-directory: ${{ runner.temp }}
