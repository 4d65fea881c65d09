# Each target is one script in scripts/ or one command; `make` lists them.

MINUTES ?= 10
SEED ?= 1

.DEFAULT_GOAL := help
.PHONY: help demo test lint test-system check mutants up down polyglot soak gate bench browser release site

help: ## List the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-12s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

demo: ## Payments and orders in one process: SQLite and an embedded log, nothing to install
	@scripts/demo

test: ## The library, on SQLite, the embedded log and PostgreSQL
	@scripts/test

lint: ## Format, clippy, rustdoc, licences, and the scripts
	@scripts/lint

test-system: ## The command, the console, Kafka, Redis, failovers, the examples as processes, and the client libraries
	@scripts/test-system
	@scripts/clients
	@scripts/quick-starts

browser: ## The console in a real browser, with pictures of its pages in target/browser
	@scripts/browser

check: ## Each feature alone, the benchmarks' lints, the API of earlier releases, the packages
	@scripts/check

site: ## Build the manual into target/site, and check its links
	@scripts/site

release: ## Build the crates, the binary and the packages into target/dist, and test them
	@scripts/release $(STEPS)

mutants: ## Take out each protection in turn: its test must fail
	@scripts/mutants

up: ## Payments and orders on PostgreSQL, with traces and metrics; make up TRANSPORT=kafka for Kafka and Redis
	@scripts/up $(TRANSPORT)

down: ## Stop what `make up` started
	@scripts/down

polyglot: ## Payments in Go, Python, Node and Java, each beside a sidecar, on PostgreSQL
	@scripts/polyglot

soak: ## The soak tests; make soak MINUTES=60
	@scripts/soak $(MINUTES)

gate: ## Random faults on a replicated PostgreSQL with its log; make gate MINUTES=30 SEED=2, with TRANSPORT=kafka, EXAMPLE=purchase, EXAMPLE=functions, EXAMPLE=mixed or RECONCILE=200
	@MALOTE_GATE_TRANSPORT=$(TRANSPORT) MALOTE_GATE_EXAMPLE=$(EXAMPLE) MALOTE_GATE_RECONCILE=$(RECONCILE) scripts/gate $(MINUTES) $(SEED)

bench: ## Whole payments beside their peers, then the parts; make bench BENCH=payments for one
	@scripts/bench $(BENCH)
