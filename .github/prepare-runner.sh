#!/usr/bin/env bash
# Gives one of GitHub's Ubuntu runners the settings that the tests of hosts and containers need. It changes the machine.
set -euo pipefail

# Hosts cannot load kernel modules, and their tests are skipped without these two.
sudo modprobe --all overlay br_netfilter

# Ubuntu denies user namespaces to ordinary users, and one lab uses almost all of Linux's default of 128 inotify instances.
sudo sysctl --ignore --write kernel.apparmor_restrict_unprivileged_userns=0 fs.inotify.max_user_instances=8192

# Some tests run the checkout's build as another user.
chmod o+x "$HOME"

# Several suites verify and unpack Debian's packages.
sudo apt-get update -qq
sudo apt-get install -y -qq --no-install-recommends debian-archive-keyring
