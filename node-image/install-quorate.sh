#!/bin/sh
# Does the work that is the same for every cluster. It has no network, and must create no key or identity, because all nodes share the result.
set -eu
umask 022
extra_cas=$(dirname "$0")/extra-ca.crt
node=/opt/quorate-lab/bin/node
cd /opt/quorate-lab/quorate

# The files' modes depend on the system that sent them.
set_modes() {
  chmod -R a=rX,u+w .
  chmod 755 bin/quorate.js bin/quorate-kind.js
}

trust_extra_cas() {
  [ -s "$extra_cas" ] || return 0
  tee /usr/local/share/ca-certificates/extra-ca.crt < "$extra_cas" >> /etc/ssl/certs/ca-certificates.crt
}

# Pods cannot write V8's code caches. The arguments are the components that get a cache of all their code.
create_code_caches() {
  $node bin/quorate.js help > /dev/null
  $node bin/prepare-caches.js "$@" > /dev/null
}

# A dry run writes no file, except for the cache of the code that it has run. If it fails, init uses the common cache.
create_init_cache() {
  $node bin/quorate.js init --dry-run --ignore-preflight-errors=all --feature-gates=CompactNodes=true \
    --apiserver-advertise-address=192.0.2.11 --pod-network-cidr=10.244.0.0/16 > /dev/null 2>&1 || true
}

# Takes a bundle and its commands. A command without a cache of its own would spend time on writing one on every new node.
link_code_cache() {
  bundle=$1
  shift
  for cache in dist/"$bundle".v*[0-9].cache; do
    [ -e "$cache" ] || continue
    for command; do [ -e "${cache%.cache}.$command.cache" ] || ln "$cache" "${cache%.cache}.$command.cache"; done
  done
}

add_host_files() {
  $node bin/quorate.js node-image-files --busybox /usr/bin/busybox > /tmp/files.tar
  tar -x -m -f /tmp/files.tar -C /
  rm /tmp/files.tar
  ln -sf /usr/bin/busybox /usr/local/bin/vi
}

# A build cannot mount, so containerd unpacks each image when a container first uses it.
import_images() {
  work=$(mktemp -d)
  cat > "$work/config.toml" << END
version = 2
disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]
END
  containerd --config "$work/config.toml" --state "$work/state" --address "$work/socket" --log-level error &
  until [ -S "$work/socket" ]; do
    kill -0 $!
    sleep 0.1
  done
  for image in pause demo; do
    ctr --address "$work/socket" --namespace k8s.io images import --no-unpack /var/lib/quorate-lab/$image.tar
  done
  kill $!
  wait $!
  rm -r "$work"
  # The other directories can hold the daemon's UUID.
  find /var/lib/containerd -mindepth 1 -maxdepth 1 ! -name '*.content' ! -name '*.bolt' -exec rm -r {} +
}

# These units would repeat the work of the build, or serve logins and hardware.
mask_idle_units() {
  for unit in ldconfig.service modprobe@.service systemd-firstboot.service systemd-journal-catalog-update.service systemd-logind.service \
    systemd-machine-id-commit.service systemd-sysusers.service systemd-tmpfiles-setup-dev-early.service \
    systemd-tmpfiles-setup-dev.service systemd-update-done.service; do
    ln -sf /dev/null /etc/systemd/system/$unit
  done
  for generator in /usr/lib/systemd/system-generators/*; do
    case $generator in
      */systemd-fstab-generator) ;;
      *) ln -sf /dev/null "/etc/systemd/system-generators/${generator##*/}" ;;
    esac
  done
}

set_modes
trust_extra_cas
if [ "$QUORATE_NODE_VARIANT" = compact ]; then
  create_code_caches kubelet coredns
  create_init_cache
  link_code_cache quorate init join
  link_code_cache quorate-kubelet kubelet
  link_code_cache quorate-lab-gateway lab-gateway
  add_host_files
  import_images
  mask_idle_units
else
  create_code_caches
fi
