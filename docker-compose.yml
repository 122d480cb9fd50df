# Sổ cái thi đua: PostgreSQL 18 và ứng dụng, chỉ mở ở 127.0.0.1.
#
# Các biến đặt trong tệp .env cạnh tệp này; ý nghĩa ở docs/operator/installing.md.
#   docker compose run --rm --no-deps ledger thidua keys new                    # một lần; rồi sao lưu khóa
#   docker compose up --detach
#   POSTGRES_PASSWORD=… THIDUA_ISSUER=demo THIDUA_DEMO=1 docker compose up      # chạy thử

name: thidua

services:
  database:
    image: postgres:18
    environment:
      POSTGRES_USER: thidua
      POSTGRES_DB: thidua
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?đặt POSTGRES_PASSWORD, mật khẩu của chủ cơ sở dữ liệu}
      POSTGRES_INITDB_ARGS: --encoding=UTF8 --locale-provider=builtin --builtin-locale=C.UTF-8 --data-checksums
    volumes:
      # Since 18 the image keeps its data in a folder named after the version below this one.
      - database:/var/lib/postgresql
    healthcheck:
      # Over TCP: while the image sets itself up it listens on its socket only.
      test: [CMD, pg_isready, --host=127.0.0.1, --username=thidua, --dbname=thidua, --quiet]
      interval: 5s
      timeout: 5s
      retries: 12
      start_period: 30s
    shm_size: 256mb
    stop_grace_period: 2m
    restart: unless-stopped

  # Without the keys the service would only be started again and again.
  keys:
    # The image that `ledger` builds; two builds of one tag can collide.
    image: thidua-ledger
    pull_policy: never
    environment:
      THIDUA_DEMO: ${THIDUA_DEMO:-}
      # Each of many ledgers gets its keys when it is added.
      THIDUA_LEDGERS: ${THIDUA_LEDGERS:-}
    command:
      - sh
      - -c
      - |
        [ -n "$$THIDUA_DEMO$$THIDUA_LEDGERS" ] || [ -s /var/lib/thidua/keys/app.key ] || {
          echo "Thiếu khóa ký. Sổ mới: docker compose run --rm --no-deps ledger thidua keys new."
          echo "Sổ đã có sự kiện: chép khóa từ bản sao lưu vào thư mục keys của ổ đĩa ledger."
          exit 1
        }
    volumes:
      - ledger:/var/lib/thidua:ro
    network_mode: none
    restart: "no"

  ledger:
    build: .
    image: thidua-ledger
    # Otherwise `up` would go on running the image of the release before.
    pull_policy: build
    depends_on:
      database:
        condition: service_healthy
      keys:
        condition: service_completed_successfully
    environment:
      DATABASE_URL: postgresql://thidua@database:5432/thidua
      # Apart from the address, so that a password may hold any character.
      PGPASSWORD: ${POSTGRES_PASSWORD:?đặt POSTGRES_PASSWORD, mật khẩu của chủ cơ sở dữ liệu}
      THIDUA_ISSUER: ${THIDUA_ISSUER:?đặt THIDUA_ISSUER, nơi cấp thẻ đăng nhập được tin; dùng mật khẩu của sổ hay nhiều sổ thì là urn:thidua:local}
      THIDUA_CLIENT_ID: ${THIDUA_CLIENT_ID:-}
      THIDUA_CLIENT_SECRET: ${THIDUA_CLIENT_SECRET:-}
      THIDUA_JWKS: ${THIDUA_JWKS:-}
      THIDUA_AUDIENCE: ${THIDUA_AUDIENCE:-}
      THIDUA_PUBLIC_URL: ${THIDUA_PUBLIC_URL:-}
      THIDUA_MONITOR_SECRET: ${THIDUA_MONITOR_SECRET:-}
      THIDUA_REPORTS: ${THIDUA_REPORTS:-}
      THIDUA_REPORTS_URL: ${THIDUA_REPORTS_URL:-}
      THIDUA_REPORTS_CONSENT: ${THIDUA_REPORTS_CONSENT:-}
      THIDUA_REPORTS_OWNER_URL: ${THIDUA_REPORTS_OWNER_URL:-}
      THIDUA_SMTP: ${THIDUA_SMTP:-}
      THIDUA_SMTP_USER: ${THIDUA_SMTP_USER:-}
      THIDUA_SMTP_PASSWORD: ${THIDUA_SMTP_PASSWORD:-}
      THIDUA_MAIL_FROM: ${THIDUA_MAIL_FROM:-}
      THIDUA_MAIL_FILE: ${THIDUA_MAIL_FILE:-}
      THIDUA_WORKERS: ${THIDUA_WORKERS:-}
      THIDUA_SHARED: ${THIDUA_SHARED:-}
      THIDUA_LEDGERS: ${THIDUA_LEDGERS:-}
      THIDUA_DEMO: ${THIDUA_DEMO:-}
      THIDUA_ORIGIN: ${THIDUA_ORIGIN:-}
      THIDUA_APP_URL: ${THIDUA_APP_URL:-}
      THIDUA_SIGNER: ${THIDUA_SIGNER:-}
      THIDUA_SIGNER_SECRET: ${THIDUA_SIGNER_SECRET:-}
      THIDUA_WITNESS: ${THIDUA_WITNESS:-}
      THIDUA_TSA: ${THIDUA_TSA:-}
      THIDUA_TSA_ROOTS: ${THIDUA_TSA_ROOTS:-}
      THIDUA_CERTIFICATES: ${THIDUA_CERTIFICATES:-}
      SSL_CERT_FILE: ${SSL_CERT_FILE:-/etc/ssl/certs/ca-certificates.crt}
    ports:
      - 127.0.0.1:${PORT:-8000}:8000
    volumes:
      - ledger:/var/lib/thidua
      # Certificates and key sets: in the container they are found below /etc/thidua.
      - ${THIDUA_FILES:-./files}:/etc/thidua:ro
    healthcheck:
      test: [CMD, python, -c, "import urllib.request as r; r.urlopen('http://127.0.0.1:8000/readyz', timeout=4)"]
      interval: 10s
      timeout: 5s
      retries: 6
      start_period: 60s
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    stop_grace_period: 1m
    restart: unless-stopped

volumes:
  database:
  ledger:
