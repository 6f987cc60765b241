name: One job of .ci/run

on:
  workflow_call:
    inputs:
      job: { type: string, required: true }
      os: { type: string, default: ubuntu-24.04 }
      minutes: { type: number, default: 30 }
      newest: { type: boolean, default: false }

permissions:
  contents: read

jobs:
  run:
    runs-on: ${{ inputs.os }}
    timeout-minutes: ${{ inputs.minutes }}
    defaults:
      run:
        shell: bash
    env:
      JOB: ${{ inputs.job }}
    steps:
      - uses: actions/checkout@v4
        with:
          # The guard for releases builds them from the history.
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: "26"
      - if: runner.os == 'Linux'
        uses: actions/setup-go@v5
        with:
          go-version: "1.27"
          cache: false
      - if: runner.os == 'Linux'
        uses: mamba-org/setup-micromamba@v2
      - name: Unpin Deno and the packages
        if: inputs.newest
        run: sed -i '/minimumDependencyAge/d' deno.json
      # Network namespaces and the installs need root.
      - if: runner.os == 'Linux'
        run: sudo env "PATH=$PATH" STD_LOG=jsr:@std/log@0.224.14 bash .ci/run "$JOB"
      - if: runner.os != 'Linux'
        run: bash .ci/run "$JOB"
      - name: Keep the tested package for a release
        if: inputs.job == 'dnt'
        uses: actions/upload-artifact@v4
        with:
          name: npm-package
          path: npm/*.tgz
          if-no-files-found: error
          # A second run of the job replaces the file of the first.
          overwrite: true
