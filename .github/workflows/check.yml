name: Check

on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    # Its redis-server is version 7.0, with which the test server is compared.
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # The newest JDK is one of those that the runner has in /usr/lib/jvm.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # The tests need MariaDB, which cannot be installed beside the runner's MySQL.
      - name: Remove MySQL
        run: |
          sudo apt-get purge -qq -y 'mysql-server*' 'mysql-client*'
          sudo rm -rf /var/lib/mysql /etc/mysql/FROZEN
      # Chromium's sandbox needs user namespaces, which Ubuntu permits only to programs with an AppArmor profile.
      - name: Give the browser a sandbox
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - if: github.event_name == 'push' || github.event_name == 'pull_request'
        run: .ci/run
      - if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: .ci/run --all
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-reports
          path: "**/target/*-reports/"

  readme:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: macos-latest, shell: zsh }
          - { os: windows-latest, shell: pwsh }
          - { os: windows-latest, shell: powershell }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: .ci/readme ${{ matrix.shell }} --skip-verify
        shell: bash
      - name: Run the scripts with the bash of macOS
        if: runner.os == 'macOS'
        run: |
          /bin/bash examples/run quickstart
          /bin/bash lock-redlock/test-server/bin/redis-server --version

  newest-libraries:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # As in the job "check". The script installs the rest.
      - name: Remove MySQL, and give the browser a sandbox
        run: |
          sudo apt-get purge -qq -y 'mysql-server*' 'mysql-client*'
          sudo rm -rf /var/lib/mysql /etc/mysql/FROZEN
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/newest-libraries
