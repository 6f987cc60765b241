name: Release

# A tag `v1.2.3` publishes version 1.2.3 to npm and then to JSR. If the job fails between the two, run it again.
# The API reference then goes to GitHub Pages. npm trusts this file by its name: see CONTRIBUTING.md.
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency:
  group: release

jobs:
  check:
    uses: ./.github/workflows/ci.yml

  nightly:
    uses: ./.github/workflows/job.yml
    with:
      job: nightly
      minutes: 180

  full:
    strategy:
      matrix:
        job: [full-package, full-systems, full-rest]
    uses: ./.github/workflows/job.yml
    with:
      job: ${{ matrix.job }}
      minutes: 120

  publish:
    needs: [check, nightly, full]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          registry-url: https://registry.npmjs.org
      # Trusted publishing needs npm 11.5.1 or newer.
      - run: npm install --global npm@11.19.1
      # The job `dnt` of ci.yml has built and tested this file.
      - uses: actions/download-artifact@v4
        with:
          name: npm-package
          path: npm
      - run: bash .ci/deno task release --publish --tag "$GITHUB_REF_NAME" --tarball npm/*.tgz
        env:
          # In the manifest, this would make `npm publish` fail in a terminal and for a private registry.
          NPM_CONFIG_PROVENANCE: "true"

  reference:
    needs: publish
    if: ${{ !contains(github.ref_name, '-') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    environment: github-pages
    permissions:
      contents: read
      id-token: write
      pages: write
    steps:
      - uses: actions/checkout@v4
      - run: bash .ci/deno task docs
      - uses: actions/upload-pages-artifact@v3
        with:
          path: reference
      - uses: actions/deploy-pages@v4
