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
        include:
          - { job: quick, node: "24" }
          - { job: slow, node: "24" }
          - { job: npm, node: "20" }
          - { job: runtimes, node: "24" }
    uses: ./.github/workflows/job.yml
    with:
      job: ${{ matrix.job }}
      node: ${{ matrix.node }}

  macos:
    needs: checks
    # A release waits only for Linux.
    if: github.ref_type != 'tag'
    strategy:
      fail-fast: false
      matrix:
        job: [quick, npm]
    uses: ./.github/workflows/job.yml
    with:
      job: ${{ matrix.job }}
      os: macos-latest
