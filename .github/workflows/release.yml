name: Release

# A tag `v1.2.3` publishes version 1.2.3 to npm and then to JSR. If the job fails between the two, run it again.
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency:
  group: release

jobs:
  check:
    name: check the tag and run all checks
    runs-on: ubuntu-latest
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: denoland/setup-deno@v2
        with:
          deno-version: v2.x
      - run: deno task release --dry-run --tag "$GITHUB_REF_NAME"
      - run: deno task ok

  publish:
    needs: check
    runs-on: ubuntu-latest
    timeout-minutes: 20
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
          registry-url: https://registry.npmjs.org
      - uses: denoland/setup-deno@v2
        with:
          deno-version: v2.x
      # Trusted publishing needs npm 11.5.1 or newer.
      - run: npm install --global npm@^11.5.1
      - run: deno task release --publish --tag "$GITHUB_REF_NAME"
        env:
          # Only the first version needs it.
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
