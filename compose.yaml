# Five nodes in an Akka cluster, whose acceptors fail at random, and a client that runs examples/failure.txt. The nodes have no TLS or
# tokens, so their ports are published only to this machine.
#
#   docker compose up                       # the live page is at http://localhost:8081; Ctrl-C stops the nodes
#   docker compose exec n1 synod console    # try "get capital/peru" and "chaos kill leader"
#   docker compose kill n3                  # or stop, start, pause, logs
#   docker compose down                     # keeps the data; --volumes deletes it

x-synod: &synod
  image: synod-demo
  pull_policy: never
  configs: [{ source: cluster, target: /opt/synod/cluster.conf }]
  # Each node has its own directory in /data, and its own file in /logs.
  volumes: ["data:/data", "logs:/logs"]
  # By default, Docker keeps a container's whole output.
  logging: { driver: json-file, options: { max-size: 16m, max-file: "4" } }

x-node: &node
  <<: *synod
  entrypoint: >-
    synod node --local --chaos --verbose --data /data -D synod.listen.host=0.0.0.0 -D synod.security.allow-insecure=on
    -D synod.security.cors-origins=http://localhost:8081,http://127.0.0.1:8081
  # The service "story" shows the lines that matter.
  attach: false
  # Longer than a node takes to stop.
  stop_grace_period: 25s
  # Unlike "synod health", etcdctl starts no JVM. The list of members needs a quorum, and the story does not show that request.
  healthcheck: { test: [CMD, etcdctl, member, list], interval: 5s, start_period: 5m, retries: 12 }

x-after-nodes: &after-nodes
  <<: *synod
  depends_on: { n1: &ready { condition: service_healthy }, n2: *ready, n3: *ready, n4: *ready, n5: *ready }

services:
  n1:
    <<: *node
    # Only one service builds the image, because simultaneous builds of one tag can fail.
    build: .
    pull_policy: build
    command: n1 --log-file /logs/n1.log
    hostname: n1.localhost
    ports: ["127.0.0.1:8081:8081"]
    environment: [ETCDCTL_ENDPOINTS=localhost:8081]
  n2:
    <<: *node
    command: n2 --log-file /logs/n2.log
    hostname: n2.localhost
    ports: ["127.0.0.1:8082:8082"]
    environment: [ETCDCTL_ENDPOINTS=localhost:8082]
  n3:
    <<: *node
    command: n3 --log-file /logs/n3.log
    hostname: n3.localhost
    ports: ["127.0.0.1:8083:8083"]
    environment: [ETCDCTL_ENDPOINTS=localhost:8083]
  n4:
    <<: *node
    command: n4 --log-file /logs/n4.log
    hostname: n4.localhost
    ports: ["127.0.0.1:8084:8084"]
    environment: [ETCDCTL_ENDPOINTS=localhost:8084]
  n5:
    <<: *node
    command: n5 --log-file /logs/n5.log
    hostname: n5.localhost
    ports: ["127.0.0.1:8085:8085"]
    environment: [ETCDCTL_ENDPOINTS=localhost:8085]
  story:
    <<: *after-nodes
    command: synod cluster logs --follow /logs/n1.log /logs/n2.log /logs/n3.log /logs/n4.log /logs/n5.log
  client:
    <<: *after-nodes
    command: synod console --echo /opt/synod/examples/failure.txt
  hint:
    <<: *synod
    command: echo The live page is at http://localhost:8081
    depends_on: { client: { condition: service_completed_successfully, required: false } }

volumes:
  data:
  # This volume is emptied when the last container stops, so the story does not repeat earlier runs. A node keeps four files of 16 MiB here.
  logs: { driver_opts: { type: tmpfs, device: tmpfs } }

configs:
  # In a container, n2.localhost is n2. In a browser it is this machine, so the live page can switch to another node. While n2 is stopped,
  # its name may lead a node to itself, so all ports differ.
  cluster:
    content: |
      synod.cluster {
        seed-nodes = [n1, n2]
        nodes = [
          { name = n1, host = n1.localhost, client-port = 8081, peer-port = 25521, akka-port = 25621 }
          { name = n2, host = n2.localhost, client-port = 8082, peer-port = 25522, akka-port = 25622 }
          { name = n3, host = n3.localhost, client-port = 8083, peer-port = 25523, akka-port = 25623 }
          { name = n4, host = n4.localhost, client-port = 8084, peer-port = 25524, akka-port = 25624 }
          { name = n5, host = n5.localhost, client-port = 8085, peer-port = 25525, akka-port = 25625 }
        ]
      }
