# Two commands do everything on a fresh Debian or Ubuntu machine with Rust and Node:
#   make run    opens the app        make test   runs the checks and tests that every change must pass
# Each target is idempotent and installs what it needs.

.DEFAULT_GOAL := help
SECONDS ?= 60
HISTORIES ?= 4000
.PHONY: help setup run install uninstall check test test-full test-windows journeys compat demo model sim sim-link sim-membership soak soak-cluster cluster bench bench-engine bench-files bench-flood bench-relay bench-regression bench-app bench-history bench-home bench-idle bench-link bench-membership bench-send bench-waits bench-wormhole fuzz wormhole screenshots package package-test keep-data bindings clean

# Huge pages for rustc's allocator save it most page faults on Linux. Not for benchmarks,
# whose peers read the same variable.
run install check test test-full test-windows compat package: export MALLOC_CONF ?= thp:always,metadata_thp:always

help: ## list the targets
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/:.*## /\t/' | expand -t 18

setup: ## install what the tests need: system packages, node modules, cargo-deny, nextest
	@scripts/setup

run: ## build and open the app (in a virtual display where there is none)
	@scripts/setup app
	@scripts/run

install: ## build and install the app and the command line for this user; PREFIX= instead of ~/.local
	@scripts/install

uninstall: ## remove them again; profiles, keys and received files stay
	@scripts/install --remove

check: ## formatting, lints and unit tests, for use while working
	@scripts/setup check
	@scripts/test check

test: setup ## the gate: every check, and end-to-end tests of every feature
	@scripts/test gate

test-full: setup ## the gate, the slow tests, Windows, compatibility and packages; needs root
	@scripts/test full

test-windows: setup ## the Windows builds of everything but the app, and the demo, under Wine
	@scripts/test gate windows

journeys: setup ## the real app, operated by mouse, keyboard and clipboard; screenshots in target/journeys
	@scripts/test full build journeys

compat: setup ## check this version against the programs, data and API of earlier releases
	@scripts/compat

# A program of tests/src/bin. Those that start the relay or the client build them first.
TOOL = cargo run --quiet --features sealpost-tests/tools --bin
SIMULATION = cargo run --quiet --config .cargo/optimised.toml --features sealpost-tests/tools --bin

demo: setup ## two devices, one relay, 400 messages, everything killed on the way
	@$(TOOL) demo

soak: setup ## load and SIGKILL for SECONDS=60, nothing may be lost; SEED= repeats a plan
	@SECONDS=$(SECONDS) SEED=$(SEED) $(TOOL) soak

soak-cluster: setup ## the same on three relays behind HAProxy, with one failover of PostgreSQL
	@SECONDS=$(SECONDS) SEED=$(SEED) $(TOOL) soak -- --cluster

cluster: setup ## PostgreSQL, three relays and HAProxy on loopback, until Ctrl+C
	@$(TOOL) cluster

model: setup ## real clients against the model of who may hold which text, for SECONDS seconds; SEED= the first history
	@SEALPOST_DISCOVERY=off SEALPOST_MODEL_SECONDS=$(SECONDS) SEALPOST_SEED=$(or $(SEED),1) cargo test --quiet --test model -- --nocapture

sim: setup ## simulated histories for SECONDS seconds (SECONDS=600); ONLY=delivery, transfers or receipts; SEED= one history
	@$(SIMULATION) sim -- --seconds $(SECONDS) $(if $(ONLY),--only $(ONLY)) $(if $(SEED),--seed $(SEED))

sim-membership: setup ## stress of membership for SECONDS seconds; ONLY=s4 one scenario, SEED=s4-17 one history
	@$(SIMULATION) sim-membership -- --seconds $(SECONDS) --only "$(ONLY)" --seed "$(SEED)"

sim-link: setup ## faults of links, HISTORIES=4000 for each combination of faults; FIRST= begins at another seed
	@$(SIMULATION) sim-link -- --histories $(HISTORIES) --first $(or $(FIRST),1)

bench: setup ## measure the relay against this disk
	@cargo bench --package sealpost-relay --bench push

bench-engine: setup ## measure what a device promises: catch-up, send, outbox, log, expiry; about three minutes
	@cargo bench --package sealpost-engine --bench engine

bench-files: setup ## files beside croc and magic-wormhole; fails on a missed floor; ONLY=file,folder,group,large
	@scripts/bench-files $(if $(ONLY),--only $(ONLY))

bench-flood: setup ## 2,000 texts, and texts and a removal under floods; fails on a missed goal; ONLY=texts,strangers,removal
	@cargo build --quiet --release --package sealpost-tests --features sealpost-tests/tools --bin bench-flood
	@mkdir -p target/tmp && TMPDIR=$(CURDIR)/target/tmp SEALPOST_DISCOVERY=off target/release/bench-flood

# Both relays are built with the same packages, so that their dependencies get the same features.
RELAY_BUILD = cargo build --quiet --release --package sealpost-relay --package sealpost-bench --bin sealpost-relay

target/release/sealpost-relay-0.1: | setup
	@scripts/compat source
	@cd target/compat/0.1.0/source && $(RELAY_BUILD) --locked --target-dir $(CURDIR)/target
	@cp target/release/sealpost-relay $@

bench-relay: setup target/release/sealpost-relay-0.1 ## measure the relay beside release 0.1, NATS, Redis, PostgreSQL and RabbitMQ; see docs/performance.md
	@scripts/bench-peers
	@$(RELAY_BUILD) --bin bench-relay
	@target/release/bench-relay

bench-regression: setup target/release/sealpost-relay-0.1 ## the part of bench-relay that compares the relay with release 0.1; about three minutes
	@scripts/bench-peers --no-servers
	@$(RELAY_BUILD) --bin bench-relay
	@ONLY="Sealpost relay" target/release/bench-relay

bench-idle: setup ## 10,000 idle devices and 1,000,000 waiting blobs; about three minutes
	@cargo build --quiet --release --package sealpost-relay --package sealpost-bench --bins
	@cargo run --quiet --release --package sealpost-bench --bin bench-idle

bench-link: setup ## measure the mailboxes for phones beside etcd, and their page; about five minutes
	@scripts/bench-peers
	@cargo build --quiet --release --package sealpost-relay --package sealpost-bench --bin sealpost-relay --bin bench-link
	@target/release/bench-link
	@SEALPOST_PROGRAMS=$(CURDIR)/target/release npm run --silent bench:phone

bench-wormhole: setup ## measure the wormhole endpoint beside the Python mailbox server; about three minutes
	@scripts/wormhole-peers
	@cargo build --quiet --release --package sealpost-relay --package sealpost-bench --bin sealpost-relay --bin bench-wormhole
	@ulimit -n 16384 2>/dev/null || true; PATH="$(CURDIR)/target/wormhole-peers/python/bin:$$PATH" target/release/bench-wormhole

bench-waits: setup ## how long pairing, reconnecting and the doctor keep a person waiting; fails on a missed goal
	@cargo build --quiet --bins --tests
	@SEALPOST_ENFORCE_TIME_GOALS=1 SEALPOST_PROGRAMS_BUILT=1 SEALPOST_DISCOVERY=off PATH="$(CURDIR)/.tools/bin:$$PATH" \
		cargo nextest run --profile waits --run-ignored all --no-capture

# Both versions are built with the same packages, so that they share their dependencies.
SEND_BUILD = cargo build --quiet --release --package sealpost-cli --package sealpost-relay --package sealpost-tests --features sealpost-tests/tools,sealpost-relay/vendored-openssl --bin sealpost

# Built in its own folder, so that its own Cargo configuration applies.
target/release/sealpost-0.2: | setup
	@scripts/compat source
	@cd target/compat/0.2.0/source && $(SEND_BUILD) --locked --target-dir $(CURDIR)/target
	@cp target/release/sealpost $@

bench-send: setup target/release/sealpost-0.2 ## time `sealpost send` with and without a holder, beside release 0.2
	@$(SEND_BUILD) --bin sealpost-relay --bin bench-send
	@SEALPOST_PROGRAMS_BUILT=1 target/release/bench-send target/release/sealpost-0.2

bench-membership: setup ## count what one admission sends, beside the published rule
	@$(SIMULATION) bench-membership

bench-app: setup ## measure start, memory, idle work and 50,000 messages of the app; about half an hour the first time
	@cargo build --quiet --release --package sealpost --bin sealpost-app
	@cargo build --quiet --release --package sealpost-relay --package sealpost-tests --features sealpost-tests/tools --bin sealpost-relay --bin bench-app
	@SEALPOST_PROGRAMS_BUILT=1 target/release/bench-app

bench-history: setup ## pass 50,000 messages on to a new device; fails above 30 s
	@cargo build --quiet --release --package sealpost-cli --package sealpost-relay --package sealpost-tests --features sealpost-tests/tools --bin sealpost --bin sealpost-relay --bin bench-history
	@SEALPOST_PROGRAMS_BUILT=1 target/release/bench-history

bench-home: setup ## what app, command line and relay cost while nothing happens, on a network of their own; about three minutes
	@cargo build --quiet --release --package sealpost --bin sealpost-app
	@cargo build --quiet --release --package sealpost-cli --package sealpost-relay --package sealpost-tests --features sealpost-tests/tools --bin sealpost --bin sealpost-relay --bin bench-home
	@SEALPOST_PROGRAMS_BUILT=1 target/release/bench-home

fuzz: setup ## search for bytes that break the relay, SECONDS=60 for each TARGET=
	@SECONDS_EACH=$(or $(SECONDS),60) scripts/fuzz $(TARGET)

wormhole: setup ## the tests of Magic Wormhole's client and server, Python and Rust clients, against the relay
	@scripts/test full build wormhole

screenshots: setup ## a picture of every screen in target/screenshots; ONLY=name, or ONLY=--docs for docs/pictures
	@scripts/screenshots $(ONLY)

package: ## packages of the app and the relay in target/packages; about half an hour the first time
	@scripts/package

package-test: ## install the packages on a clean Debian system made for it, use and remove them; needs root
	@scripts/package-test

keep-data: setup ## keep data of this version in tests/kept_data; every later one must open it
	@$(TOOL) keep-data
	@npm run --silent keep:phone

bindings: ## write the TypeScript types of the app's view anew
	@SEALPOST_WRITE_BINDINGS=1 cargo test --quiet --lib -- bindings qr_code

clean: ## remove everything that was built
	@cargo clean
	@rm -rf node_modules ui/dist .tools
