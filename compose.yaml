# Three nodes in containers on one machine, with TLS and tokens. Before the first start:
#
#   scripts/certs n1=n1,127.0.0.1 n2=n2,127.0.0.1 n3=n3,127.0.0.1      # and secrets/tokens, as docs/security.md shows
#   mkdir -p -m 700 data/n1 data/n2 data/n3
#   export SYNOD_OWNER=$(id -u):$(id -g)                                 # whose keys and tokens they are
#   docker compose up --build --detach                                   # the nodes serve some seconds later
#   scripts/client status --http 127.0.0.1:8081,127.0.0.1:8082 --ca certs/ca.crt --token-file secrets/read.token
#
# Each container gets only its own key, never ca.key. A mount of a single file does not follow a replacement of that file, so after renewing
# certificates or tokens restart the nodes one at a time: docker compose restart n1

x-node: &node
  build: .
  image: synod
  working_dir: /etc/synod
  # Each service adds its node's name.
  entrypoint: [synod, node, --cluster, cluster.conf, --config, node.conf, --data, /data]
  user: ${SYNOD_OWNER:-1000:1000}
  restart: unless-stopped
  # Longer than a node takes to stop.
  stop_grace_period: 25s
  # By default, Docker keeps a container's whole output.
  logging: { driver: json-file, options: { max-size: 16m, max-file: "4" } }
  configs:
    - { source: cluster, target: /etc/synod/cluster.conf }
    - { source: node, target: /etc/synod/node.conf }

services:
  n1:
    <<: *node
    command: [n1]
    ports: ["127.0.0.1:8081:8080"]
    volumes:
      - ./certs/ca.crt:/etc/synod/certs/ca.crt:ro
      - ./certs/n1.crt:/etc/synod/certs/n1.crt:ro
      - ./certs/n1.key:/etc/synod/certs/n1.key:ro
      - ./secrets/tokens:/etc/synod/secrets/tokens:ro
      - ./data/n1:/data
  n2:
    <<: *node
    command: [n2]
    ports: ["127.0.0.1:8082:8080"]
    volumes:
      - ./certs/ca.crt:/etc/synod/certs/ca.crt:ro
      - ./certs/n2.crt:/etc/synod/certs/n2.crt:ro
      - ./certs/n2.key:/etc/synod/certs/n2.key:ro
      - ./secrets/tokens:/etc/synod/secrets/tokens:ro
      - ./data/n2:/data
  n3:
    <<: *node
    command: [n3]
    ports: ["127.0.0.1:8083:8080"]
    volumes:
      - ./certs/ca.crt:/etc/synod/certs/ca.crt:ro
      - ./certs/n3.crt:/etc/synod/certs/n3.crt:ro
      - ./certs/n3.key:/etc/synod/certs/n3.key:ro
      - ./secrets/tokens:/etc/synod/secrets/tokens:ro
      - ./data/n3:/data

configs:
  cluster:
    content: |
      synod.cluster {
        name = synod
        nodes = [
          { name = n1, host = n1, peer-port = 25520, akka-port = 25620, client-port = 8080, roles = [acceptor, proposer, learner, gateway] }
          { name = n2, host = n2, peer-port = 25520, akka-port = 25620, client-port = 8080, roles = [acceptor, proposer, learner, gateway] }
          { name = n3, host = n3, peer-port = 25520, akka-port = 25620, client-port = 8080, roles = [acceptor, proposer, learner, gateway] }
        ]
        acceptors = [n1, n2, n3]
        seed-nodes = [n1, n2]
        quorum { phase1 = majority, phase2 = majority }
      }
  node:
    content: |
      # The service's name is for the others; here a probe at localhost works too.
      synod.listen.host = 0.0.0.0
      synod.security {
        tls { certificate = "certs/{node}.crt", key = "certs/{node}.key", ca = "certs/ca.crt" }
        tokens-file = "secrets/tokens"
      }
