# Sổ cái thi đua. "make help" lists the targets; all but help and lock call setup first.
#
# HOST, PORT, THIDUA_DATA, DATABASE_URL and the other settings (ledger/settings.py) come from the
# environment or from the command line: make run PORT=9000

PYTHON := .venv/bin/python
PYTEST := .venv/bin/pytest
CODE   := $(wildcard ledger api bench examples)
# 1: «make test» also verifies the whole ledger after each test, as CI does.
VERIFY_LEDGERS ?= 0
# What «make test» runs (tests/selection.py); «make slow» runs the rest.
QUICK := not slow and not browser
# «make explore»: how long it runs, and the seed of its order, walks and examples. ONLY: some tests.
MINUTES ?= 30
SEED    ?= $(shell date +%s)
# «make bench»: where it keeps the release that it compares with.
AGAINST := .bench-against

# The tests start the program hundreds of times; without saved bytecode, each start compiles it.
unexport PYTHONDONTWRITEBYTECODE

.PHONY: help setup run start example example-http other-day newest rules test test-all check slow explore signals tables bench bench-province regold pictures verify lock
.DEFAULT_GOAL := help

help: ## danh sách các lệnh
	@sed -n 's/^\([a-z-]*\):.*## /\1\t/p' $(firstword $(MAKEFILE_LIST)) | expand -t 16

setup: ## cài đặt vào .venv; không làm gì nếu không có gì thay đổi
	@scripts/setup

run: setup ## chạy sổ cái tại HOST:PORT (mặc định 127.0.0.1:8000)
	@exec $(PYTHON) scripts/run.py .venv/bin/thidua serve

start: setup ## chạy sổ riêng của cơ quan, tách khỏi mùa mẫu; lần đầu in một địa chỉ để mở sổ
	@exec $(PYTHON) scripts/run.py .venv/bin/thidua start

example: setup ## một câu chuyện ngắn trên sổ dùng một lần, kể bằng tiếng Anh
	@$(PYTHON) -m examples.in_python

example-http: setup ## cùng câu chuyện đó, qua HTTP
	@$(PYTHON) -m examples.over_http

rules: setup ## phép thử các quyết định và quy tắc, không cần cơ sở dữ liệu
	NO_DATABASE=1 $(PYTEST) -q -m "not slow" $(foreach part,aggregates rulebook kernel,tests/$(part) ledger/$(part))

test: setup ## các phép thử không cần cơ sở dữ liệu, và những việc chính trên PostgreSQL thật
	VERIFY_LEDGERS=$(VERIFY_LEDGERS) $(PYTEST) -n 2 --dist worksteal -m "$(QUICK)"

check: setup ## định dạng, lint, kiểu, hướng phụ thuộc, tài liệu sinh ra
	.venv/bin/ruff format --check .
	.venv/bin/ruff check .
	.venv/bin/mypy $(CODE)
	.venv/bin/lint-imports
	$(PYTHON) scripts/api_reads.py
	$(PYTHON) -m ledger.docs --check

# Many of these wait for a timeout. A file stays with one worker, which sets up its fixtures once.
slow: setup ## phần còn lại: trên PostgreSQL, lỗi tiêm vào, sửa trộm, sao lưu, cả mùa, schemathesis, trình duyệt
	$(PYTEST) -n 4 --dist loadfile --no-loadscope-reorder -m "not ($(QUICK)) and not resting" -rsfE

test-all: check ## mọi phép thử, cả những phần mà «make slow» không chạy
	PRELOAD=0 $(PYTEST) -n 3 --dist worksteal --every-act -rsfE

explore: setup ## những phần mà «make slow» không chạy, mỗi lần một thứ tự, trong MINUTES=30 phút
	$(PYTEST) -q -n 2 --dist worksteal --explore=$(MINUTES) --hypothesis-seed=$(SEED) $(ONLY)

other-day: setup ## chạy phép thử như vào một ngày khác: DAY=2028-02-29, thêm TARGET=slow nếu cần
	scripts/other-day "$(DAY)" $(MAKE) $(or $(TARGET),test)

# An installed wheel gets these versions, not the locked ones.
newest: setup ## «make test» và các phép thử thường trên PostgreSQL, với bản mới nhất của các gói mà pyproject.toml cho phép
	$(PYTHON) -m venv --clear --upgrade-deps .venv-newest
	.venv-newest/bin/pip install -qq --no-compile --only-binary :all: --editable . --group dev
	$(MAKE) test PYTEST=.venv-newest/bin/pytest QUICK="($(QUICK)) or (database and not resting)"

signals: setup ## đo các dấu hiệu trên hai mươi năm thi đua đặt ra, trung thực và có cài vụ việc; dò các cách làm đổi kết quả xét; in số liệu
	VERIFY_LEDGERS=$(VERIFY_LEDGERS) $(PYTEST) -qs tests/audit/signals/test_planted.py tests/audit/signals/test_dishonest.py -k "twenty or whole"

tables: setup ## đọc 2.250 bảng, soát 500 bảng tổng hợp sinh ngẫu nhiên (xlsx, docx, CSV), có bảng cài lỗi; in số liệu
	$(PYTHON) -m tests.tables.generated

bench: setup ## đếm câu lệnh, dòng, lời gọi so với bench/counts.toml; đo thời gian theo tỷ lệ
	test -d $(AGAINST) || git clone -q --no-checkout . $(AGAINST)
	git -C $(AGAINST) cat-file -e 96e5f9f9 || git -C $(AGAINST) fetch -q
	git -C $(AGAINST) checkout -q 96e5f9f9
	$(MAKE) -C $(AGAINST) setup
	$(PYTHON) -m bench --against $(AGAINST)

bench-province: setup ## đo bộ nhớ, kết nối và tốc độ của một dịch vụ có 126 sổ
	$(PYTHON) -m bench.province

regold: setup ## ghi mẫu vàng của sự kiện mới (đổi mẫu đã có thì cần ADR)
	$(PYTHON) -m tests.golden

pictures: setup ## chụp lại ảnh của hướng dẫn sử dụng và README từ mùa mẫu (cần Chromium)
	$(PYTEST) -q tests/demo/pictures.py

verify: setup ## kiểm tra toàn bộ sổ cái
	.venv/bin/thidua verify

lock: ## khóa lại các gói phụ thuộc từ pyproject.toml (cần uv)
	scripts/lock
