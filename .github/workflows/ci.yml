# The four shards of .ci/run, each on a machine of its own.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  shard:
    strategy:
      fail-fast: false
      matrix:
        shard: [core, server, simulation, rest]
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      # The test servers are Debian's packages.
      image: debian:12
      # Tests mount file systems, create namespaces and attach strace. The runner's first process would reap no
      # orphan, so a killed process would seem to live. Docker's 64 MB of shared memory are too few for Chromium.
      options: --privileged --init --shm-size=2g
    env:
      LANG: C.UTF-8
    steps:
      # Without git, the checkout would have no history. .ci/run installs the JDK, Maven and the servers.
      - name: Install what the image lacks
        run: |
          apt-get update -q
          apt-get install -q -y --no-install-recommends ca-certificates curl git procps python3
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          # The upgrade tests build the latest release, and the check of line lengths compares with earlier commits.
          fetch-depth: 0
          persist-credentials: false
      # It installs the JDK, Node.js and the API server of Kubernetes.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          generate-run-shell: false
      - run: .ci/run ${{ matrix.shard }}
