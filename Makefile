# Sổ cái thi đua. "make help" lists the targets; all but help and lock call setup first.
#
# HOST, PORT, THIDUA_DATA, DATABASE_URL and the other settings (ledger/settings.py) come from the
# environment or from the command line: make run PORT=9000

PYTHON := .venv/bin/python
PYTEST := .venv/bin/pytest
CODE   := $(wildcard ledger api bench examples)
# 1: «make test» also verifies the whole ledger after each test, as CI does.
VERIFY_LEDGERS ?= 0
# What «make test» runs (tests/selection.py). «make slow» runs the rest, except the tests
# marked «resting» (tests/seeds.py): only «make explore» and «make test-all» run those.
QUICK := not slow and not browser
# «make explore»: how long it runs, and the seed of its order, walks and examples. ONLY: some tests.
MINUTES ?= 30
SEED    ?= $(shell date +%s)
# «make bench»: the commit that it compares with, and where it keeps that.
BASELINE := fb6a39dc
AGAINST  := .bench-against

# The tests start the program hundreds of times; without saved bytecode, each start compiles it.
unexport PYTHONDONTWRITEBYTECODE

.PHONY: help setup run start example example-http other-day newest rules test test-all check slow explore signals tables bench bench-province regold pictures verify lock
.DEFAULT_GOAL := help

help: ## list these targets
	@sed -n 's/^\([a-z-]*\):.*## /\1\t/p' $(firstword $(MAKEFILE_LIST)) | expand -t 16

setup: ## install into .venv; does nothing if nothing has changed
	@scripts/setup

run: setup ## serve the ledger at HOST:PORT (default 127.0.0.1:8000); a new one gets the demo
	@exec $(PYTHON) scripts/run.py .venv/bin/thidua serve

start: setup ## serve an office's own ledger, apart from the demo; the first start prints a one-time address
	@exec $(PYTHON) scripts/run.py .venv/bin/thidua start

example: setup ## tell a short story in English, on a throwaway ledger
	@$(PYTHON) -m examples.in_python

example-http: setup ## tell the same story over HTTP
	@$(PYTHON) -m examples.over_http

rules: setup ## test the decisions and rules, without a database
	NO_DATABASE=1 $(PYTEST) -q -m "not slow" $(foreach part,aggregates rulebook kernel,tests/$(part) ledger/$(part))

test: setup ## run the tests that need no database, and the main uses on a real PostgreSQL
	VERIFY_LEDGERS=$(VERIFY_LEDGERS) $(PYTEST) -n 2 --dist worksteal -m "$(QUICK)"

check: setup ## check format, lint, types, direction of imports, dead code, vague names and generated docs
	.venv/bin/ruff format --check .
	.venv/bin/ruff check .
	.venv/bin/mypy $(CODE)
	.venv/bin/lint-imports
	$(PYTHON) scripts/api_reads.py
	$(PYTHON) scripts/dead_code.py
	$(PYTHON) scripts/plain_names.py
	$(PYTHON) -m ledger.docs --check

# Many of these wait for a timeout. A file stays with one worker, which sets up its fixtures once.
slow: setup ## run the slow tests (PostgreSQL, faults, tampering, seasons, browser), except the resting ones
	$(PYTEST) -n 4 --dist loadfile --no-loadscope-reorder -m "not ($(QUICK)) and not resting" -rsfE

test-all: check ## run the checks and every test, also those that «make slow» leaves out
	PRELOAD=0 $(PYTEST) -n 3 --dist worksteal --every-act -rsfE

explore: setup ## run the resting tests, which «make slow» leaves out, in a new order, for MINUTES=30
	$(PYTEST) -q -n 2 --dist worksteal --explore=$(MINUTES) --hypothesis-seed=$(SEED) $(ONLY)

other-day: setup ## run the tests as on another day: DAY=2028-02-29, and TARGET=slow if needed
	scripts/other-day "$(DAY)" $(MAKE) $(or $(TARGET),test)

# An installed wheel gets these versions, not the locked ones.
newest: setup ## run «make test» and the ordinary PostgreSQL tests with the newest packages that pyproject.toml allows
	$(PYTHON) -m venv --clear --upgrade-deps .venv-newest
	.venv-newest/bin/pip install -qq --no-compile --only-binary :all: --editable . --group dev
	$(MAKE) test PYTEST=.venv-newest/bin/pytest QUICK="($(QUICK)) or (database and not resting)"

signals: setup ## measure the signals on twenty invented seasons, honest and with planted cases, and search for acts that change awards
	VERIFY_LEDGERS=$(VERIFY_LEDGERS) $(PYTEST) -qs tests/inspection/signals/test_planted.py tests/inspection/signals/test_dishonest.py -k "twenty or whole"

tables: setup ## read 2,250 generated tables and check 500 summaries (xlsx, docx, CSV), some with planted faults
	$(PYTHON) -m tests.tables.generated

# The baseline is installed with our Python, so that only the code differs.
bench: setup ## count statements, rows and calls against bench/counts.toml, and compare times with an earlier commit
	test -d $(AGAINST) || git clone -q --no-checkout . $(AGAINST)
	git -C $(AGAINST) cat-file -e $(BASELINE) || git -C $(AGAINST) fetch -q
	git -C $(AGAINST) checkout -q $(BASELINE)
	PATH="$(CURDIR)/.venv/bin:$$PATH" $(MAKE) -C $(AGAINST) setup
	$(PYTHON) -m bench --against $(AGAINST)

bench-province: setup ## measure memory, connections and speed of one service with 126 ledgers
	$(PYTHON) -m bench.province

regold: setup ## write the golden samples of new events (changing an existing one needs an ADR)
	$(PYTHON) -m tests.golden

pictures: setup ## take the pictures of the guide and the README anew from the demo (needs Chromium)
	$(PYTEST) -q tests/demo/pictures.py

verify: setup ## verify the whole ledger
	.venv/bin/thidua verify

lock: ## lock the latest releases that pyproject.toml allows (needs uv)
	scripts/lock
