# Two commands do everything on a fresh Debian or Ubuntu machine with Rust and Node:
#   make run    opens the app        make test   runs the checks and tests that every change must pass
# Each target is idempotent and installs what it needs.

.DEFAULT_GOAL := help
SECONDS ?= 60
HISTORIES ?= 4000

# Huge pages for rustc's allocator save it most page faults on Linux. Not for benchmarks,
# whose peers read the same variable.
run install check test test-full test-repeat test-windows compat package package-windows package-arm64: export MALLOC_CONF ?= thp:always,metadata_thp:always

# A program of tests/src/bin. Those that start the relay or the client build them first.
TOOL = cargo run --quiet --features sealpost-tests/tools --bin
# A long run of engine/src/tests/simulations/search.
SIMULATION = SEALPOST_SECONDS=$(SECONDS) SEALPOST_ONLY="$(ONLY)" SEALPOST_SEED=$(SEED) SEALPOST_FIRST=$(FIRST) \
	cargo test --quiet --lib -- --ignored

##@ Use
.PHONY: run install uninstall demo cluster

run: ## build and open the app (in a virtual display where there is none)
	@scripts/setup app
	@scripts/run

install: ## build and install the app and the command line for this user; PREFIX= instead of ~/.local
	@scripts/install

uninstall: ## remove them again; profiles, keys and received files stay
	@scripts/install --remove

demo: setup ## two devices, one relay, 400 messages, everything killed on the way
	@$(TOOL) demo

cluster: setup ## PostgreSQL, three relays and HAProxy on loopback, until Ctrl+C
	@$(TOOL) cluster

##@ Test
.PHONY: check test test-repeat test-full test-windows journeys compat wormhole

check: ## formatting, lints and unit tests, for use while working
	@scripts/setup check
	@scripts/test check

test: setup ## the gate: every linter, the unit tests, and an end-to-end test of each feature
	@scripts/test gate

test-repeat: setup ## the tests that a change adds, 20 times beside a busy core; BASE= the commit before the change
	@scripts/test-repeat $(BASE)

test-full: setup ## the gate and everything slower; JOB=slow, cluster, wormhole, checkers, windows, compat or packages; needs root
	@scripts/test full $(JOB)

test-windows: setup ## the Windows builds of everything but the app, and the demo, under Wine
	@scripts/test gate windows

journeys: setup ## the real app, operated by mouse, keyboard and clipboard; screenshots in target/journeys
	@scripts/test full build journeys

compat: setup ## run the command lines of earlier releases in a group with this one
	@scripts/compat

wormhole: setup ## the tests of Magic Wormhole's client and server, Python and Rust clients, against the relay
	@scripts/test full wormhole

##@ Search for bugs
.PHONY: model sim sim-membership sim-link soak soak-cluster fuzz

model: setup ## real clients against the model of who may hold which text, for SECONDS seconds; ONLY=year for year-long histories, ONLY=faults for those that can lose messages; SEED= the first history
	@SEALPOST_DISCOVERY=off SEALPOST_MODEL_SECONDS=$(SECONDS) SEALPOST_SEED=$(or $(SEED),1) cargo test --quiet --test model -- --nocapture --include-ignored $(or $(ONLY),audience)

sim: setup ## simulated histories for SECONDS seconds (SECONDS=600); ONLY=delivery, relays, year, transfers or receipts; SEED= one history
	@$(SIMULATION) simulations::search::groups

sim-membership: setup ## stress of membership for SECONDS seconds; ONLY=s4 one scenario, SEED=s4-17 one history
	@$(SIMULATION) simulations::search::membership

sim-link: setup ## faults of links, HISTORIES=4000 for each combination of faults; FIRST= begins at another seed
	@SEALPOST_HISTORIES=$(HISTORIES) $(SIMULATION) simulations::search::links

soak: setup ## load and SIGKILL for SECONDS=60, nothing may be lost; SEED= repeats a plan
	@SECONDS=$(SECONDS) SEED=$(SEED) $(TOOL) soak

soak-cluster: setup ## the same on three relays behind HAProxy, with one failover of PostgreSQL
	@SECONDS=$(SECONDS) SEED=$(SEED) $(TOOL) soak -- --cluster

fuzz: setup ## search for bytes that break the relay, SECONDS=60 for each TARGET=
	@SECONDS_EACH=$(or $(SECONDS),60) scripts/fuzz $(TARGET)

##@ Measure
.PHONY: bench

bench: setup ## run the benchmark NAME=push; NAME=list describes all of them
	@scripts/bench "$(or $(NAME),push)"

# `make bench-relay` is an alias of `make bench NAME=relay`, and so on.
bench-%: setup
	@scripts/bench $*

##@ Release
.PHONY: package package-test package-windows package-windows-test package-arm64 package-arm64-test keep-data

package: ## packages of the app and the relay in target/packages; about half an hour the first time
	@scripts/package

package-test: ## install the packages on a clean Debian system made for it, use and remove them; needs root
	@scripts/package-test

package-windows: ## the Windows installer in target/packages, built with MinGW
	@scripts/package-windows

package-windows-test: ## run that installer under Wine: install, use, upgrade and remove the programs
	@scripts/package-windows-test

package-arm64: ## arm64 Debian packages of the command line and the relay in target/packages
	@scripts/package-arm64

package-arm64-test: ## run the programs of those packages under QEMU, with an x86-64 member
	@scripts/package-arm64-test

keep-data: setup ## keep data of this version in tests/kept_data; every later one must open it
	@$(TOOL) keep-data
	@npm run --silent keep:phone

##@ Maintain
.PHONY: setup bindings screenshots clean help

setup: ## install what the tests need: system packages, node modules, cargo-deny, nextest
	@scripts/setup

bindings: ## regenerate the window's TypeScript types and the local API's reference
	@SEALPOST_WRITE_BINDINGS=1 cargo test --quiet --lib -- bindings qr_code

screenshots: setup ## a picture of every screen in target/screenshots; ONLY=name, or ONLY=--docs for docs/pictures
	@scripts/screenshots $(ONLY)

clean: ## remove everything that was built
	@cargo clean
	@rm -rf node_modules ui/dist .tools

help: ## list the targets
	@awk -F ':.*## ' '/^##@ / { print gap substr($$0, 5); gap = "\n" } \
		/^[a-z-]+:.*## / { printf "  %-22s%s\n", $$1, $$2 }' $(MAKEFILE_LIST)
