# Three nodes on one machine, for development. Make the certificates first:
#
#   palisade certs init --cluster-id 4711
#   for n in 1 2 3; do palisade certs node $n palisade-$n localhost; done
#   palisade certs client me
#   sudo chown -R 10001 .palisade/certs/node-*
#
# Then 'docker compose up', and from this machine:
#
#   palisade put greeting hello --tls .palisade/certs/client-me \
#     --endpoints localhost:7012,localhost:7022,localhost:7032
#
# List all three: a follower names the leader by an address that only the containers can resolve.
# Clients of etcd use the same certificate, with https://localhost:7014, 7024 or 7034.
name: palisade

x-node: &node
  image: palisade:0.6.0-SNAPSHOT
  restart: on-failure
  read_only: true
  user: "10001:10001"
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 768m
  stop_grace_period: 60s
  tmpfs: ["/tmp:mode=1777"]

x-settings: &settings
  PALISADE_CLUSTER_ID: "4711"
  PALISADE_DATA: /data/node
  PALISADE_TLS: /tls
  PALISADE_MEMBERS: "1=palisade-1:7001,palisade-1:7002;2=palisade-2:7001,palisade-2:7002;3=palisade-3:7001,palisade-3:7002"
  PALISADE_LISTEN_PEERS: 0.0.0.0:7001
  PALISADE_LISTEN_CLIENTS: 0.0.0.0:7002
  PALISADE_LISTEN_ETCD: 0.0.0.0:2379

services:
  palisade-1:
    <<: *node
    environment: {<<: *settings, PALISADE_NODE_ID: "1"}
    ports: ["127.0.0.1:7012:7002", "127.0.0.1:7014:2379"]
    volumes: ["data-1:/data", "./.palisade/certs/node-1:/tls:ro"]
  palisade-2:
    <<: *node
    environment: {<<: *settings, PALISADE_NODE_ID: "2"}
    ports: ["127.0.0.1:7022:7002", "127.0.0.1:7024:2379"]
    volumes: ["data-2:/data", "./.palisade/certs/node-2:/tls:ro"]
  palisade-3:
    <<: *node
    environment: {<<: *settings, PALISADE_NODE_ID: "3"}
    ports: ["127.0.0.1:7032:7002", "127.0.0.1:7034:2379"]
    volumes: ["data-3:/data", "./.palisade/certs/node-3:/tls:ro"]

volumes:
  data-1:
  data-2:
  data-3:
