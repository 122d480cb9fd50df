# Một máy của cụm PostgreSQL ba máy: chép thành /etc/patroni/config.yml (chủ là postgres, quyền 600). Xem docs/operator/two-hosts.md.
# Tệp này là của db1. Ở db2, db3 chỉ đổi năm dòng có ghi «máy này». Ba mật khẩu giống nhau ở cả ba máy.
scope: thidua
name: db1  # máy này

restapi:
  listen: 10.0.0.11:8008  # máy này
  connect_address: 10.0.0.11:8008  # máy này
  authentication:
    username: patroni
    password: MAT_KHAU_PATRONI

etcd3:
  hosts:
    - 10.0.0.11:2379
    - 10.0.0.12:2379
    - 10.0.0.13:2379

# Chỉ được đọc một lần, khi lập cụm. Về sau sửa bằng «patronictl edit-config».
bootstrap:
  dcs:
    # Máy chính im lặng 20 giây thì máy khác thay. Patroni đòi loop_wait + 2 × retry_timeout ≤ ttl.
    ttl: 20
    loop_wait: 2
    retry_timeout: 8
    # Một việc chỉ xong khi đã nằm trên hai máy. Không còn máy dự phòng nào thì việc ghi phải chờ.
    synchronous_mode: true
    synchronous_mode_strict: true
    synchronous_node_count: 1
    # Mất etcd mà ba máy còn thấy nhau thì máy chính vẫn ghi.
    failsafe_mode: true
    postgresql:
      use_pg_rewind: true
      use_slots: true
      parameters:
        synchronous_commit: "on"
        wal_log_hints: "on"
        max_connections: 300
        # Máy dự phòng vắng lâu không làm đầy đĩa của máy chính.
        max_slot_wal_keep_size: 10GB
        # Máy dự phòng im lặng 15 giây thì bị bỏ, để máy dự phòng kia thay.
        wal_sender_timeout: 15s
        # Máy ứng dụng mất điện thì sau 20 giây PostgreSQL nhả các khóa mà máy đó giữ.
        tcp_keepalives_idle: 5
        tcp_keepalives_interval: 5
        tcp_keepalives_count: 3
        tcp_user_timeout: 20000
  initdb:
    - encoding: UTF8
    - locale: C.UTF-8
    - data-checksums

postgresql:
  listen: 10.0.0.11:5432  # máy này
  connect_address: 10.0.0.11:5432  # máy này
  data_dir: /var/lib/postgresql/15/thidua
  bin_dir: /usr/lib/postgresql/15/bin
  pgpass: /var/lib/postgresql/patroni.pgpass
  authentication:
    superuser:
      username: postgres
      password: MAT_KHAU_POSTGRES
    replication:
      username: replicator
      password: MAT_KHAU_SAO_CHEP
  parameters:
    unix_socket_directories: /var/run/postgresql
  pg_hba:
    - local all all peer
    - host replication replicator 10.0.0.0/24 scram-sha-256
    - host all all 10.0.0.0/24 scram-sha-256

# Máy chính cũ có treo rồi tỉnh lại cũng không xác nhận được việc nào, vì không còn máy dự phòng nào theo nó.
watchdog:
  mode: "off"
