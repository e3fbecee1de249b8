# A node in a container, from the package that mvn package makes. compose.yaml runs a cluster of three.
FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends openjdk-17-jre-headless && rm -rf /var/lib/apt/lists/*
ADD target/synod-0.1.0.tar.gz /opt/
# The class data archive, which shortens every start, is part of the image.
ENV SYNOD_CACHE=/var/cache/synod
RUN mv /opt/synod-0.1.0 /opt/synod && bash -c '. /opt/synod/scripts/lib.sh && ensure_archive' && mkdir /data && chown 1000:1000 /data
USER 1000:1000
WORKDIR /etc/synod
# The node's name follows.
ENTRYPOINT ["/opt/synod/scripts/node", "--cluster", "cluster.conf", "--config", "node.conf", "--data", "/data"]
