# Every target does its own setup. You need only Node.js 20.19 or later and npm.
SHELL := /bin/bash
.DEFAULT_GOAL := help

# NAME counts only on the command line, as in `make up NAME=dev`, because WSL exports the computer's name in it.
NAME := default
# The same applies to these, which would silently change the tests that run.
TEST :=
STAGES :=
ROTATE :=
# With NODE_ENV=production, npm would leave out the tools that the tests install.
unexport NODE_ENV

.PHONY: help setup packages build up down test test-system suite suites suites-needed release-check record docs update-kubernetes screenshot package bench lint format clean

help: ## Show the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-18s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

setup: node_modules/.installed

node_modules/.installed: package.json package-lock.json .npmrc
	@node scripts/check-node.mjs
	npm ci --ignore-scripts --no-fund --no-audit --no-update-notifier --loglevel=error
	@touch $@

packages: ## Install or list the system packages that the tests use
	@node scripts/suite.mjs packages system

build: setup ## Build Quorate into dist/
	@node scripts/build.mjs

dist/types: build
	@node scripts/declarations.mjs $@

up: build ## Start a cluster with three control plane nodes and two workers (NAME=cluster name)
	@node bin/quorate.js up $(NAME)
	@command -v quorate >/dev/null || printf 'To use the quorate command in this shell, run: alias quorate="node %q"\n' "$$PWD/bin/quorate.js"

down: ## Stop the cluster and keep its data
	@node bin/quorate.js down $(NAME)

test: build ## Run the static checks, the unit tests and a short test of a real cluster (needs no root)
	@node scripts/test.mjs --lint --project=unit --project=smoke

test-system: build ## Test with real clients, etcd, containers and a browser (some tests need root)
	@FILES= TEST= node scripts/suite.mjs run-built system

suite: ## Run one test suite (NAME=suite, FILES=parts of paths, TEST=regex)
	@node scripts/suite.mjs run $(if $(filter command line,$(origin NAME)),"$$NAME")

suites: ## List the test suites and their options
	@node scripts/suite.mjs list

suites-needed: ## List the long tests that your changes need (BASE=main)
	@node scripts/suite.mjs needed $(BASE)

release-check: ## Check this build for a release, or continue the check (STAGES=names, ROTATE=count)
	@node scripts/release-check.mjs

record: setup
	@node scripts/suite.mjs record
	@npx --no-install vitest run test/docs/reference/suites --update

docs: build ## Regenerate the generated pages and tables in docs/
	@npx --no-install vitest run test/docs/reference --update

update-kubernetes: setup ## Regenerate the API data from the Kubernetes release in src/api/version.ts (needs Go)
	@node scripts/bundle.mjs test/support/kubernetes/update/main.ts .upstream/update.cjs
	@node .upstream/update.cjs

screenshot: build packages
	@node scripts/bundle.mjs test/system/dashboard/screenshot.ts node_modules/.cache/quorate/screenshot.cjs
	@node node_modules/.cache/quorate/screenshot.cjs

package: dist/types ## Create the npm tarball quorate-VERSION.tgz
	@npm pack --ignore-scripts --loglevel=error

bench: build ## Run the benchmarks that guard a release (BENCH=names or all; ROUNDS=count; RELEASE=commit to compare with)
	@node scripts/bench.mjs $(BENCH)

test/%/node_modules/.installed: test/%/package-lock.json
	cd ./test/$* && npm ci --include=dev --no-update-notifier --loglevel=error
	@touch $@

lint: setup ## Check types, lint rules, formatting, layers and wording
	@node scripts/lint.mjs

format: setup ## Format the code
	@npx --no-install biome format --write .

clean: ## Remove build output, test caches and npm packages
	rm -rf dist .dist-* node_modules coverage .conformance .upstream .vm .engines .fuzz .vitest
