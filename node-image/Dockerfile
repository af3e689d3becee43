# The image of a lab's nodes. `quorate up --driver docker` builds it on first use. To build it yourself, run this in the package:
#
#     docker build --file node-image/Dockerfile --tag quorate-node .
#
# The build and the nodes also trust the CAs in node-image/extra-ca.crt, if you create that file.
# Use only instructions that Docker's classic builder and Podman support.
ARG QUORATE_BASE_IMAGE=docker.io/library/debian:13-slim
FROM ${QUORATE_BASE_IMAGE} AS tools
USER root
ARG QUORATE_APT_MIRROR
ARG QUORATE_CONDA_MIRROR
COPY node-image/ /tmp/node-image/
RUN sh /tmp/node-image/install-tools.sh && rm -r /tmp/node-image
# The driver supplies the command.
ENTRYPOINT []
CMD []

# Quorate splits this file at the next line, and stores the first stage as an image. The second stage must not use the network.
FROM tools
COPY node-image/ /tmp/node-image/
COPY package.json /opt/quorate-lab/quorate/
COPY bin/ /opt/quorate-lab/quorate/bin/
COPY dist/quorate*.cjs dist/THIRD-PARTY-NOTICES.txt /opt/quorate-lab/quorate/dist/
COPY dist/dashboard/ /opt/quorate-lab/quorate/dist/dashboard/
# The files' modes depend on the system that sent them. The last two commands create V8's code caches, which pods cannot write.
RUN cd /opt/quorate-lab/quorate \
 && chmod -R a=rX,u+w . \
 && chmod 755 bin/quorate.js bin/quorate-kind.js \
 && if [ -s /tmp/node-image/extra-ca.crt ]; then \
      tee /usr/local/share/ca-certificates/extra-ca.crt < /tmp/node-image/extra-ca.crt >> /etc/ssl/certs/ca-certificates.crt; \
    fi \
 && rm -r /tmp/node-image \
 && ../bin/node bin/quorate.js help > /dev/null \
 && ../bin/node bin/prepare-caches.js > /dev/null
LABEL dev.quorate.node-image=1
