# Three nodes with mutual TLS, and a service that does its work under a lock.
#
# First create a certificate authority (CA), a certificate for each container, and the two secrets. The containers read their keys as user
# 1654. None needs authority.key, so store that elsewhere.
#
#   mkdir -p certificates && cd certificates
#   openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 3650 -subj "/CN=our authority" -keyout authority.key -out authority.pem
#   for name in node-1 node-2 node-3 worker; do
#     mkdir -p $name
#     openssl req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj "/CN=$name" -addext "subjectAltName=DNS:$name" -keyout $name/key.pem -out request.pem
#     openssl x509 -req -in request.pem -CA authority.pem -CAkey authority.key -CAcreateserial -copy_extensions copy -days 365 -out $name/certificate.pem
#     cp authority.pem $name/
#   done
#   sudo chown 1654 */key.pem
#   cd ..
#   (umask 077; for name in GROUP_KEY OPERATOR_SECRET; do echo "AKKA_CONSENSUS_$name=$(openssl rand -base64 32)"; done > .env)
#
# Then start the containers. Docker before version 23 needs "export DOCKER_BUILDKIT=1".
#
#   docker compose up -d --build
#   docker compose exec node-1 akka-consensus cluster show
#   docker compose up -d --scale worker=3       # one works, and the others wait for the lock
#   docker compose down                         # keeps the volumes; -v removes them

x-common: &common
  build:
    context: .
    dockerfile: src/Akka.Consensus.Cli/Dockerfile
  restart: unless-stopped
  # A node that is asked to stop hands leadership over, and ends within 3 s. A worker passes the signal on to its command.
  stop_grace_period: 10s
  # The image's user needs no more than its volume, and has no way to more.
  read_only: true
  tmpfs: /tmp
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-tls: &tls
  AKKA_CONSENSUS_CERTIFICATE: /certificates/certificate.pem
  AKKA_CONSENSUS_KEY: /certificates/key.pem
  AKKA_CONSENSUS_AUTHORITY: /certificates/authority.pem
  # A certificate is for one name: nobody who has another's can pass for a node.
  AKKA_CONSENSUS_CHECK_NAME: "on"

# What the nodes have besides: two secrets that clients do not know, from a file .env beside this one.
# Without them, any client could vote and force-release locks.
x-voter: &voter
  <<: *tls
  AKKA_CONSENSUS_GROUP_KEY: ${AKKA_CONSENSUS_GROUP_KEY:?create one as the top of docker-compose.yml says}
  AKKA_CONSENSUS_OPERATOR_SECRET: ${AKKA_CONSENSUS_OPERATOR_SECRET:?create one as the top of docker-compose.yml says}

x-node: &node
  <<: *common
  command: [node, --data, /var/lib/akka-consensus, --config, /config/cluster.conf, --http, "8080"]
  healthcheck:
    # The image has no curl.
    test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/8080 && printf 'GET /readyz HTTP/1.0\\r\\n\\r\\n' >&3 && grep -q '^HTTP/1.. 200' <&3"]
    interval: 10s
    timeout: 15s
    retries: 3
    start_period: 30s

services:
  node-1:
    <<: *node
    # Parallel builds of one tag can fail, so the other services keep their default tags. All share the layers.
    image: akka-consensus
    hostname: node-1
    environment:
      <<: *voter
      NODE_NAME: node-1
      AKKA_CONSENSUS_CONTACT: node-1
    volumes:
      - node-1:/var/lib/akka-consensus
      - ./hocon/compose:/config:ro
      - ./certificates/node-1:/certificates:ro

  node-2:
    <<: *node
    hostname: node-2
    environment:
      <<: *voter
      NODE_NAME: node-2
      AKKA_CONSENSUS_CONTACT: node-2
    volumes:
      - node-2:/var/lib/akka-consensus
      - ./hocon/compose:/config:ro
      - ./certificates/node-2:/certificates:ro

  node-3:
    <<: *node
    hostname: node-3
    environment:
      <<: *voter
      NODE_NAME: node-3
      AKKA_CONSENSUS_CONTACT: node-3
    volumes:
      - node-3:/var/lib/akka-consensus
      - ./hocon/compose:/config:ro
      - ./certificates/node-3:/certificates:ro

  # However many of it there are (--scale worker=3), one works, and the others wait to take over. If its lock is lost, its command is ended,
  # and it starts again at the end of the line. It waits for the cluster as it does for the lock, and so for no node in particular.
  worker:
    <<: *common
    command: [lock, worker, --wait, 24h, --, sh, -c, 'while :; do echo "working, token $$AKKA_CONSENSUS_TOKEN"; sleep 5; done']
    environment:
      <<: *tls
      AKKA_CONSENSUS_CONTACT: node-1,node-2,node-3
    # It keeps nothing, and shall get no volume for the folder that the image has for nodes.
    tmpfs: [/tmp, /var/lib/akka-consensus]
    volumes:
      - ./certificates/worker:/certificates:ro

volumes:
  node-1:
  node-2:
  node-3:
