# The image of a lab's nodes. `quorate up --driver docker` builds it on first use. To build it yourself, run this in the package:
#
#     docker build --file node-image/Dockerfile --tag quorate-node .
#
# With --build-arg QUORATE_NODE_VARIANT=compact, the image is for compact labs only, and lacks the tools of CKA courses.
# With --build-arg QUORATE_NODE_FALLBACK=false, the build fails if it cannot download a program of node-image/downloads.txt.
# The build and the nodes also trust the CAs in node-image/extra-ca.crt, if you create that file.
# Use only instructions that Docker's classic builder and Podman support.
# Quorate builds each stage separately and stores it as an image, so a stage can depend only on the one before it.
ARG QUORATE_BASE_IMAGE=docker.io/library/debian:13-slim
FROM ${QUORATE_BASE_IMAGE} AS packages
USER root
ARG QUORATE_APT_MIRROR
ARG QUORATE_NODE_VARIANT=full
COPY node-image/ /tmp/node-image/
RUN sh /tmp/node-image/install-debian.sh && rm -r /tmp/node-image
# The driver supplies the command.
ENTRYPOINT []
CMD []

FROM packages AS tools
ARG QUORATE_CONDA_MIRROR
ARG QUORATE_NODE_FALLBACK=true
ARG QUORATE_NODE_VARIANT=full
COPY node-image/ /tmp/node-image/
RUN sh /tmp/node-image/install-tools.sh && rm -r /tmp/node-image

FROM tools
# This stage must not use the network.
ARG QUORATE_NODE_VARIANT=full
COPY node-image/ /tmp/node-image/
COPY package.json /opt/quorate-lab/quorate/
COPY bin/ /opt/quorate-lab/quorate/bin/
COPY dist/quorate*.cjs dist/THIRD-PARTY-NOTICES.txt /opt/quorate-lab/quorate/dist/
COPY dist/dashboard/ /opt/quorate-lab/quorate/dist/dashboard/
COPY dist/openapi/ /opt/quorate-lab/quorate/dist/openapi/
RUN sh /tmp/node-image/install-quorate.sh && rm -r /tmp/node-image
LABEL dev.quorate.node-variant=${QUORATE_NODE_VARIANT}
LABEL dev.quorate.node-image=1
