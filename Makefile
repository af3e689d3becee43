# Every target does its own setup. You need only Node.js 20.19 or later and npm.
SHELL := /bin/bash
.DEFAULT_GOAL := help

# NAME counts only on the command line, as in `make up NAME=dev`, because WSL exports the computer's name in it.
NAME := default
# With NODE_ENV=production, npm would leave out the tools that the tests install.
unexport NODE_ENV

.PHONY: help setup build up down test test-system test-unit test-lab test-flannel test-faults test-mutants test-runtimes test-versions test-upstream differential test-install test-stock test-vm test-arm test-interrupted test-distribution docs update-kubernetes screenshot conformance soak package bench fuzz lint format clean packages

help: ## Show the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-18s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

setup: node_modules/.installed ## Install the npm packages

node_modules/.installed: package.json package-lock.json .npmrc
	@node scripts/check-node.mjs
	npm ci --no-fund --no-audit --no-update-notifier --loglevel=error
	@touch $@

packages: ## Install the system packages that the tests use (as root on Debian or Ubuntu), or list the missing ones
	@node scripts/system-packages.mjs

build: setup ## Build Quorate into dist/
	@node scripts/build.mjs

up: build ## Start a cluster with three control plane nodes and two workers (NAME=cluster name)
	@node bin/quorate.js up $(NAME)
	@command -v quorate >/dev/null || printf 'To use the quorate command in this shell, run: alias quorate="node %q"\n' "$$PWD/bin/quorate.js"

down: ## Stop the cluster and keep its data
	@node bin/quorate.js down $(NAME)

test: build ## Run the static checks, the unit tests and a short test of a real cluster (needs no root)
	@node scripts/test.mjs --lint --project=unit --project=smoke

test-system: build packages test/system/examples/jest/node_modules/.installed ## Test with real clients, etcd, containers and a browser (some tests need root)
	@node scripts/test.mjs --project=system

test-unit: build ## Run the unit tests only (COVERAGE=1 writes a report to coverage/)
	@npx --no-install vitest run --project=unit $(if $(COVERAGE),--coverage)

test-lab: build packages ## Test five-host clusters through failures and an upgrade, as root
	@npx --no-install vitest run --config vitest.lab.config.ts test/lab/clusters

test-flannel: build packages ## Test labs with Flannel as their pod network, as root (needs Go)
	@npx --no-install vitest run --config vitest.lab.config.ts test/lab/flannel

test-faults: build packages ## Inject, diagnose and repair every host fault on --runtime hosts, as root (FAULTS=name of a file in test/lab/faults)
	@npx --no-install vitest run --config vitest.lab.config.ts test/lab/faults/$(FAULTS)

test-mutants: build packages ## Measure the doctor on generated faults, as root (needs Go; SEED=1, COUNT=200, APPS=names; more in test/lab/mutants/README.md)
	@node scripts/system-packages.mjs mutants
	@node scripts/bundle.mjs test/lab/mutants/main.ts node_modules/.cache/quorate/mutants.cjs
	@node node_modules/.cache/quorate/mutants.cjs

test-stock: package packages ## Follow docs/hosts/deploy.md on stock Debian roots, as root (DEBIAN=12 or 13, default both; KEEP=1 keeps the hosts)
	@node scripts/bundle.mjs test/platforms/stock/main.ts node_modules/.cache/quorate/stock.cjs
	@node node_modules/.cache/quorate/stock.cjs

test-vm: package ## Follow the guides in VMs with Debian's own kernel, as root (STEPS=names of steps to repeat; KEEP=1 pauses after a failure)
	@node scripts/system-packages.mjs vm
	@node scripts/bundle.mjs test/platforms/vm/main.ts node_modules/.cache/quorate/vm.cjs
	@node node_modules/.cache/quorate/vm.cjs

test-arm: build ## Test the package on emulated arm64, as root on Debian (downloads packages)
	@npx --no-install vitest run --config vitest.lab.config.ts test/platforms/arm

test-interrupted: build packages ## Kill commands at each of their steps and run them again, as root
	@npx --no-install vitest run --config vitest.lab.config.ts test/lab/interrupted

test-distribution: build packages ## Test --distribution upstream and mixed clusters, as root (downloads Kubernetes; KUBERNETES_DIRS=directory with v1.34 and others; FILES=name of a test file)
	@npx --no-install vitest run --config vitest.lab.config.ts test/upstream/distribution/$(FILES)

docs: build ## Regenerate the generated pages in docs/reference
	@npx --no-install vitest run test/docs/reference --update

update-kubernetes: setup ## Regenerate the API data from the Kubernetes release in src/api/version.ts (needs Go)
	@node scripts/bundle.mjs test/support/kubernetes/update/main.ts .upstream/update.cjs
	@node .upstream/update.cjs

screenshot: build packages ## Take the README's screenshot of the dashboard
	@node scripts/bundle.mjs test/system/dashboard/screenshot.ts node_modules/.cache/quorate/screenshot.cjs
	@node node_modules/.cache/quorate/screenshot.cjs

conformance: build packages ## Run the Kubernetes conformance tests as root (FOCUS=regex of test names, PROCS=parallel tests)
	@node scripts/bundle.mjs test/upstream/conformance/main.ts .conformance/main.cjs
	@node .conformance/main.cjs

test-upstream: build packages ## Run or resume the end-to-end tests that Kubernetes runs on kind, as root (needs Go; SIGS=names, FOCUS=regex, PROCS=parallel tests, FRESH=1)
	@node scripts/system-packages.mjs upstream
	@node scripts/bundle.mjs test/upstream/e2e/main.ts .upstream/e2e.cjs
	@node .upstream/e2e.cjs

test-runtimes: build packages ## Test --runtime cri with containerd 1.6, 1.7 and 2.x, as root on Debian (downloads packages)
	@node scripts/bundle.mjs test/platforms/runtimes/main.ts node_modules/.cache/quorate/runtimes.cjs
	@node node_modules/.cache/quorate/runtimes.cjs

test-versions: build ## Test with kubectl and client-go 1.36 to 1.38, and etcd 3.7 (needs Go; VERSIONS=names such as kubectl-1.38, default all)
	@node scripts/bundle.mjs test/upstream/versions/main.ts node_modules/.cache/quorate/versions.cjs
	@node node_modules/.cache/quorate/versions.cjs

differential: build ## Compare Quorate with the real kube-apiserver (needs Go; MINUTES=5, SEED=number, KINDS=names, REPLAY=file)
	@node scripts/bundle.mjs test/upstream/differential/build.ts .upstream/build.cjs
	@node .upstream/build.cjs
	@node scripts/bundle.mjs test/upstream/differential/random/main.ts .upstream/differential.cjs
	@node .upstream/differential.cjs
	@$(if $(KINDS)$(REPLAY),,npx --no-install vitest run --config vitest.upstream.config.ts)

test-install: setup ## Test the documented installs and the GitHub Action with npm 10, 11 and 12 (downloads packages)
	@npx --no-install vitest run --config vitest.lab.config.ts test/platforms/install

soak: build ## Check histories under faults (MINUTES=20, SEED=number, STORE=embedded|etcd|both, QUORATE=another bin/quorate.js)
	@node scripts/bundle.mjs test/stress/history/soak.ts node_modules/.cache/quorate/soak.cjs
	@node node_modules/.cache/quorate/soak.cjs

package: setup ## Create the npm tarball quorate-VERSION.tgz
	@node scripts/build.mjs --types && npm pack --loglevel=error

bench: build ## Run the benchmarks (BENCH=names, default all; ROUNDS=3; RELEASE=commit to compare with)
	@node scripts/bench.mjs $(BENCH)

fuzz: setup test/stress/fuzz/fuzzer/node_modules/.installed ## Fuzz the parsers (FUZZ_TARGET=names, default all; FUZZ_SECONDS=time for each, default 60)
	@node test/stress/fuzz/run.mjs $(or $(FUZZ_SECONDS),60) $(FUZZ_TARGET)

test/%/node_modules/.installed: test/%/package-lock.json
	cd ./test/$* && npm ci --include=dev --no-update-notifier --loglevel=error
	@touch $@

lint: setup ## Check types, lint rules, formatting, layers and wording
	@node scripts/lint.mjs

format: setup ## Format the code
	@npx --no-install biome format --write .

clean: ## Remove build output and npm packages
	rm -rf dist node_modules coverage .conformance .upstream
