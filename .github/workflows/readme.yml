# The two commands of README.md on the three systems. ci.yml has the other checks.
name: README

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  commands:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # In Git Bash, pwd -W prints the path as Windows spells it.
      - name: Install Maven 3.10
        shell: bash
        run: |
          scripts/install-maven "$HOME/maven"
          cd "$HOME/maven/bin"
          { pwd -W 2>/dev/null || pwd; } >>"$GITHUB_PATH"
      # Without CI, a test that lacks an optional program is skipped, as on a newcomer's machine.
      - if: runner.os != 'Windows'
        run: |
          unset CI
          ./balsa demo
          mvn -B verify
      - if: runner.os == 'Windows'
        shell: cmd
        run: |
          set CI=
          call balsa.cmd demo || exit /b 1
          mvn -B verify
