# ZooKeeper for development: three servers and two nodes in a private network. See
# docs/internals/testing.md.
#   PRIMACY_ZOOKEEPER_IMAGE, PRIMACY_JAVA_IMAGE   other images than the official ones

version: "3.8" # Required by docker-compose 1; later versions ignore it.

x-server: &server
  image: ${PRIMACY_ZOOKEEPER_IMAGE:-zookeeper:3.9.7}
  networks: [primacy]
  restart: unless-stopped
  volumes: ["./tests/system/containers/zoo.cfg:/conf/zoo.cfg:ro"]

x-node: &node
  image: ${PRIMACY_JAVA_IMAGE:-eclipse-temurin:25-jre}
  networks: [primacy]
  depends_on: [zk1, zk2, zk3]
  stop_grace_period: 30s

services:
  zk1:
    <<: *server
    hostname: zk1
    environment: { ZOO_MY_ID: 1 }
    ports: ["127.0.0.1:2181:2181"]
  zk2:
    <<: *server
    hostname: zk2
    environment: { ZOO_MY_ID: 2 }
    ports: ["127.0.0.1:2182:2181"]
  zk3:
    <<: *server
    hostname: zk3
    environment: { ZOO_MY_ID: 3 }
    ports: ["127.0.0.1:2183:2181"]
  n1:
    <<: *node
    hostname: n1
    command: &run
      - java
      - -Dprimacy.backends=/primacy/backends
      - -cp
      - /primacy/conf:/primacy/lib/*
      - io.primacy.election.node.Main
      - run
      - --config=/conf/node.conf
    environment: { NODE: n1 }
    volumes: &files
      - ./extensions/node/target/dist:/primacy:ro
      - ./tests/system/containers/node.conf:/conf/node.conf:ro
  n2:
    <<: *node
    hostname: n2
    command: *run
    environment: { NODE: n2 }
    volumes: *files

networks:
  primacy: {}
