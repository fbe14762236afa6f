# One member of the test's cluster. Patroni.java fills in the placeholders.
scope: ledger
name: ${name}
etcd3:
  host: 127.0.0.1:${etcd}
restapi:
  listen: 127.0.0.1:${api}
bootstrap:
  dcs:
    loop_wait: 2
    ttl: 60 # A busy machine must not cause a failover.
    retry_timeout: 20
    maximum_lag_on_failover: 1073741824 # A failover may lose commits.
    synchronous_mode: ${synchronous}
    postgresql:
      parameters:
        max_connections: 200 # The workers have ten pools of ten.
  initdb:
    - encoding: UTF8
    - no-sync
postgresql:
  listen: 127.0.0.1:${port}
  connect_address: 127.0.0.1:${port}
  bin_dir: ${programs}
  data_dir: ${data}/${name}
  pgpass: ${data}/${name}.pgpass
  basebackup:
    checkpoint: fast
  authentication:
    superuser:
      username: postgres
    replication:
      username: replicator
  parameters:
    unix_socket_directories: ''
    shared_buffers: 32MB
  pg_hba:
    - host all all 127.0.0.1/32 trust
    - host replication all 127.0.0.1/32 trust
watchdog:
  mode: off
