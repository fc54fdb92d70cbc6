# Runs every turn of .ci/run side by side. actionlint accepts this file, but no host has run it yet.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  turns:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      numbers: ${{ steps.list.outputs.numbers }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        name: List the turns
        run: |
          numbers=$(node -e "import('./scripts/turns.mjs').then((turns) => console.log(JSON.stringify(turns.cycleArguments())))")
          echo "numbers=$numbers" >>"$GITHUB_OUTPUT"

  run:
    name: .ci/run ${{ matrix.number }}
    needs: turns
    strategy:
      fail-fast: false
      matrix:
        number: ${{ fromJSON(needs.turns.outputs.numbers) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run installs its programs as root on Debian. This image also has git, python3, make and g++.
    container:
      image: node:26-bookworm
      # Tests make network namespaces, and mount file systems on new loop devices. The init process reaps what they kill.
      options: --privileged --init
      volumes:
        - /dev:/dev
    steps:
      - uses: actions/checkout@v5
        with:
          # The tests build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # The runner's user owns the checkout, and git refuses a repository of another user.
      - run: chown -R root:root .
      - run: .ci/run ${NUMBER:+"$NUMBER"}
        env:
          NUMBER: ${{ matrix.number }}
