# A test cluster of three servers on one machine. In this folder:
#   BOOTSTRAP=--bootstrap docker compose up --wait   # once, to create the cluster
#   docker compose up --wait                         # now, which takes --bootstrap out of the containers, and for every later start
# --insecure and --insecure-peers are acceptable here because the servers use a private network and publish their ports only on 127.0.0.1.

x-server: &server
  image: lockstep
  build:
    context: ../..
    dockerfile: docs/deploy/Containerfile
  restart: on-failure
  # A server transfers leadership before it exits.
  stop_grace_period: 30s

services:
  n1:
    <<: *server
    command: --name n1 --peers n1=n1:7000,n2=n2:7000,n3=n3:7000 --cluster lockstep --host 0.0.0.0 --insecure --insecure-peers ${BOOTSTRAP:-}
    ports: ["127.0.0.1:6379:6379", "127.0.0.1:6480:6480"]
    volumes: ["n1:/data"]
  n2:
    <<: *server
    command: --name n2 --peers n1=n1:7000,n2=n2:7000,n3=n3:7000 --cluster lockstep --host 0.0.0.0 --insecure --insecure-peers ${BOOTSTRAP:-}
    ports: ["127.0.0.1:6380:6379", "127.0.0.1:6481:6480"]
    volumes: ["n2:/data"]
  n3:
    <<: *server
    command: --name n3 --peers n1=n1:7000,n2=n2:7000,n3=n3:7000 --cluster lockstep --host 0.0.0.0 --insecure --insecure-peers ${BOOTSTRAP:-}
    ports: ["127.0.0.1:6381:6379", "127.0.0.1:6482:6480"]
    volumes: ["n3:/data"]

volumes:
  n1:
  n2:
  n3:
