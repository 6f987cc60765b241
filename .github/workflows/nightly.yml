name: Nightly

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
  pull_request:
    paths: ["src/core/**", "src/wire/**", "src/jobs/**"]

permissions:
  contents: read

jobs:
  pinned:
    uses: ./.github/workflows/job.yml
    with:
      job: ${{ github.event_name == 'pull_request' && 'mutants' || 'nightly' }}
      minutes: 180

  full:
    if: github.event_name != 'pull_request'
    strategy:
      fail-fast: false
      matrix:
        job: [full-package, full-systems, full-rest]
    uses: ./.github/workflows/job.yml
    with:
      job: ${{ matrix.job }}
      minutes: 120

  newest:
    if: github.event_name != 'pull_request'
    strategy:
      fail-fast: false
      matrix:
        job: [checks, quick, slow-package, slow-systems, slow-rest]
    uses: ./.github/workflows/job.yml
    with:
      job: ${{ matrix.job }}
      minutes: 60
      newest: true
