# The image of a Balsa node, which also has the command line. Build it at the root of the repository:
#   mvn -DskipTests package -pl server -am
#   docker build -f deploy/docker/Dockerfile -t balsa .
FROM eclipse-temurin:25-jre

# As process 1, tini ends the zombies that other processes leave, and hands signals on.
RUN apt-get update && apt-get install -y --no-install-recommends tini && rm -rf /var/lib/apt/lists/* \
    && useradd --system --uid 7201 --home-dir /var/lib/balsa --create-home balsa

ADD server/target/balsa-*.tar.gz /opt/
# The archives of classes are made here, since the image can't be written later. They halve the time in which a node or a probe starts.
RUN mv /opt/balsa-* /opt/balsa && ln -s /opt/balsa/bin/balsa /usr/local/bin/balsa \
    && BALSA_CLASS_ARCHIVE=now balsa status --help >/dev/null

USER 7201
WORKDIR /var/lib/balsa
VOLUME /var/lib/balsa
# Clients; other nodes; probes and metrics.
EXPOSE 7201 7101 7301
ENTRYPOINT ["tini", "--", "balsa"]
CMD ["serve", "--config", "/etc/balsa/balsa.yaml"]
