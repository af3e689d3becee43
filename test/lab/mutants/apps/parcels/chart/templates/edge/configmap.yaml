apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-haproxy
data:
  haproxy.cfg: |
    global
      log stdout format raw local0
      maxconn 200
      nbthread 1
      ssl-load-extra-del-ext

    defaults
      mode http
      retries 1
      timeout connect 1s
      timeout client 10s
      timeout server 4s

    resolvers cluster
      parse-resolv-conf

    frontend health
      bind :8404
      monitor-uri /alive

    frontend public
      bind :8443 ssl crt /etc/haproxy/certs/tls.crt
      log global
      option httplog
      default_backend tracker

    backend tracker
      log global
      option forwardfor
      server api "${TRACKER_HOST}:${TRACKER_PORT}" resolvers cluster resolve-prefer ipv4 init-addr libc,none
