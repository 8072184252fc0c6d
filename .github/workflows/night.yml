# The release workflow looks for a passing run of this file, so every run must include every area.
name: Night

on:
  schedule:
    - cron: "47 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  area:
    name: ${{ matrix.area }}
    strategy:
      fail-fast: false
      matrix:
        area: [kubernetes, pulumi, stacks, workflows, cli, package, mutants, simulation, installation, released]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # The tests of released behavior read the released commits.
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          micromamba-version: 2.9.0-0
          init-shell: none
          generate-run-shell: false
      - run: .ci/run night ${{ matrix.area }}
