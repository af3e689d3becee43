/** Generates the real servers of a background, and the good and bad clients that fill their logs. */
import type { UnknownObject } from '../../../../src/api/object.js'
import type { Random } from '../../../../src/base/random.js'
import type { Application, Request } from '../application.js'
import { between, oneOf, someOf } from './draw.js'
import { configMap, service, workload } from './workloads.js'

const image = 'registry.example.com/platform/servers:12'

export const serverImages: Pick<Application, 'images' | 'directory'> = {
  directory: import.meta.dirname,
  images: {
    [image]: {
      programs: ['nginx', 'haproxy', 'redis-server', 'perl'],
      files: { '/opt/visitors.pl': 'visitors.pl' },
      directories: ['/var/log/nginx', '/var/lib/nginx', '/run', '/srv/www/assets'],
    },
  },
}

/** These requests succeed only if all three servers work. */
export const serverRequests: readonly Request[] = [
  { service: 'balancer:8000', path: '/', expect: 'Welcome' },
  { service: 'balancer:8000', path: '/sessions-status', expect: 'up' },
]

const nginxConfig = (random: Random): string => `error_log stderr ${oneOf(random, ['error', 'warn', 'notice', 'info'])};
events {}
http {
  access_log ${oneOf(random, ['/dev/stdout', '/dev/stdout', '/dev/stdout', 'off'])};
  limit_req_zone $server_port zone=feeds:1m rate=6r/m;
  limit_req_status 429;
  server {
    listen 8080;
    root /srv/www;
    location = / { return 200 Welcome; }
    location /internal { deny all; }
    location /feed { limit_req zone=feeds; empty_gif; }
    location /staff { auth_basic staff; auth_basic_user_file /etc/site/htpasswd; }
  }
}
`

const haproxyConfig = (random: Random): string => `global
  log stdout format raw local0
  maxconn 200
  nbthread 1
defaults
  log global
  timeout connect 2s
  timeout client 10s
  timeout server 10s
frontend public
  mode http
  bind :8000
  option httplog
  option ${oneOf(random, ['dontlognull', 'log-separate-errors', 'dontlog-normal'])}
  timeout http-request 10s
  http-request deny if { path_beg /. }
  http-request return content-type text/plain string up if { path /sessions-status } { nbsrv(sessions) gt 0 }
  default_backend site
backend site
  mode http
  server site site:8080
backend sessions
  option redis-check
  server sessions sessions:6379 check inter 2s downinter 500ms rise 1
`

const redisConfig = (random: Random): string => `protected-mode no\nsave ""\nloglevel ${oneOf(random, ['notice', 'verbose'])}\n`

const visit = (target: string, bytes: string): string => `${target} ${Buffer.from(bytes).toString('hex')}\n`
const get = (path: string, headers = ''): string => visit('balancer 8000', `GET ${path} HTTP/1.0\r\n${headers}\r\n`)
const tlsHello = '\x16\x03\x01\x02\x00\x01\r\n\r\n'

const goodVisits = [get('/'), get('/?page=2'), visit('sessions 6379', 'INCR visits\r\nQUIT\r\n')]
const badVisits = [
  ...['/favicon.ico', '/wp-login.php', '/.env', '/assets/', '/internal/metrics', '/feed'].map((path) => get(path)),
  ...['admin:admin', 'editor:forgotten'].map((login) => get('/staff', `Authorization: Basic ${btoa(login)}\r\n`)),
  visit('site 8080', 'POST /upload HTTP/1.0\r\nContent-Length: 90000000\r\n\r\n'),
  visit('site 8080', tlsHello),
  visit('balancer 8000', tlsHello),
  visit('sessions 6379', 'GET / HTTP/1.1\r\nHost: sessions\r\n\r\n'),
  visit('sessions 6379', '*x\r\n'),
]

/** Returns the clients' requests. Every plan has a broken link, by which the harness verifies that errors are logged. */
function planOf(random: Random): string {
  const [bad, badPercent] = [someOf(random, badVisits, between(random, 4, 10)), between(random, 5, 45)]
  const visits = Array.from({ length: 200 }, () => oneOf(random, 100 * random.next() < badPercent ? bad : goodVisits))
  return [get('/'), get('/robots.txt'), ...visits].join('')
}

function server(name: string, command: string[], files: Record<string, string>, port?: number): UnknownObject[] {
  // The hook keeps a replaced pod serving until it has left its Service.
  const serving = port
    ? { readinessProbe: { tcpSocket: { port }, periodSeconds: 1, timeoutSeconds: 5 }, lifecycle: { preStop: { sleep: { seconds: 1 } } } }
    : {}
  const spec = {
    terminationGracePeriodSeconds: port ? 1 : 0,
    containers: [{ name: 'main', image, command, volumeMounts: [{ name: 'files', mountPath: `/etc/${name}` }], ...serving }],
    volumes: [{ name: 'files', configMap: { name: `${name}-files` } }],
  }
  const deployment = workload('Deployment', name, { metadata: { labels: { app: name } }, spec })
  return [configMap(`${name}-files`, files), ...(port ? [service(name, port)] : []), deployment]
}

export function realServers(random: Random): UnknownObject[] {
  const siteFiles = { 'nginx.conf': nginxConfig(random), htpasswd: 'editor:{PLAIN}example' }
  return [
    ...server('sessions', ['redis-server', '/etc/sessions/redis.conf'], { 'redis.conf': redisConfig(random) }, 6379),
    ...server('site', ['nginx', '-c', '/etc/site/nginx.conf', '-g', 'daemon off;'], siteFiles, 8080),
    ...server('balancer', ['haproxy', '-W', '-db', '-f', '/etc/balancer/haproxy.cfg'], { 'haproxy.cfg': haproxyConfig(random) }, 8000),
    ...server('visitors', ['perl', '/opt/visitors.pl'], { plan: planOf(random) }),
  ]
}
