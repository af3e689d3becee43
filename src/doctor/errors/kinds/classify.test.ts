import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { Placeholders } from '../../allowlist/placeholders.js'
import { vocabulary } from '../../credentials/vocabulary.js'
import { redactWords } from '../../allowlist/words.js'
import { brokenRules } from '../../testdata/command-rules.js'
import { wrappings } from '../../testdata/wrappings.js'
import { admissionRules } from './admission.js'
import { failureKindOf, rules } from './classify.js'
import { podStartRules } from './pod-start.js'
import { provisioningRules } from './provisioning.js'
import { pullRules } from './pulls.js'
import { validationRules } from './validation.js'
import { volumeRules } from './volumes.js'

const samples = readFileSync(new URL('testdata/samples.txt', import.meta.url), 'utf8')
  .split('\n')
  .flatMap((line) => (/^[a-z]/.test(line) ? { .../^(?<id>\S+) (?<text>.*) => (?<words>.*)/.exec(line).groups } : []))

const application = { writer: 'application', pod: { namespace: 'shop', name: 'web-1', container: 'main' } }
const component = { writer: 'component' }

function explanationOf(text, circumstances = application) {
  const kind = failureKindOf(text, circumstances)
  return kind && `${kind.cause}. ${kind.remedy}`
}

test('every rule that applies to applications has a sample', () => {
  const ids = rules.map(({ id }) => id).filter((id) => id !== 'lookup-on-node')

  expect([...new Set(samples.map(({ id }) => id))].toSorted()).toEqual(ids.toSorted())
})

test.each(samples)('"$text" is explained as $id', ({ id, text, words }) => {
  expect(failureKindOf(text, application)?.id).toBe(id)
  expect(explanationOf(text)).toContain(words)
  expect(explanationOf(text)).not.toContain('undefined')
})

test.each(Object.keys(wrappings))('every sample has its kind with %s', (name) => {
  expect(samples.filter(({ id, text }) => failureKindOf(wrappings[name](text), application)?.id !== id)).toEqual([])
})

test.each([
  'INFO usage: 45% of the disk',
  'Connecting to tcp://10.96.0.7:5432',
  'REDIS_PORT=tcp://10.96.0.7:6379',
  'Listening on tcp://0.0.0.0:3000',
  'Listening on tcp://10.244.1.5:3000',
  'ERROR: permission denied for table orders',
  'rpc error: code = PermissionDenied desc = permission denied',
  'cannot modify /etc/app.conf (read-only file system?)',
  'open() "/www/icon.png" failed (2: No such file or directory), client: 10.0.0.1, request: "GET /icon.png HTTP/1.1"',
  'LOG_LEVEL is not set, using the default',
  'the query timed out',
  'closing idle connection after timeout',
  'Get "https://10.0.0.5:6443/api?timeout=32s": 200 OK',
  'CUDA out of memory',
  '"OOMKilled": false,',
  'JAVA_OPTS=-XX:+HeapDumpOnOutOfMemoryError',
  'PullImage "web:1" returns image reference "sha256:00"',
  'Warning: would violate PodSecurity "restricted:latest": runAsNonRoot != true',
  'failed to list *v1.PartialObjectMetadata: the server could not find the requested resource',
  'GET /admin: Unauthorized',
  'Liveness: http-get http://:8080/ delay=0s timeout=1s',
  'Generated self-signed cert in-memory',
  'TLS handshake error from 10.244.1.5:4000: x509: certificate signed by unknown authority',
  'Get "https://10.0.0.5:6443/api/v1/pods?timeout=8m30s": http2: client connection lost',
  'plugin type="flannel" failed (add): open /run/flannel/subnet.env: no such file or directory',
  'TypeError: x is not a function',
  'config file /etc/web/local.yaml not found, using defaults',
  'file /data/state.json does not exist, creating it',
  'TLS is required for all connections',
  'shutdown failed: Transport endpoint is not connected (os error 107)',
  '--cache-dir is required only with --cache',
  'No cluster leader yet, starting an election',
  'Operation cannot be fulfilled on pods "web-1": the object has been modified',
  'error creating typedLive: .status: field not declared in schema',
])('"%s" is no known kind', (text) => {
  expect(failureKindOf(text, application)).toBeUndefined()
})

test('a component gets no advice about the settings of a pod for its own errors', () => {
  const aboutObjects = new Set(
    [...pullRules, ...podStartRules, ...volumeRules, ...admissionRules, ...provisioningRules, ...validationRules].map(({ id }) => id),
  )
  const ownErrors = samples.filter(({ id }) => !aboutObjects.has(id))
  const aboutPods = /securityContext|emptyDir|volumeMount|mountPath|ConfigMap|resources\.limits|PersistentVolumeClaim/

  expect(ownErrors.filter(({ text }) => aboutPods.test(explanationOf(text, component) ?? ''))).toEqual([])
})

test.each([
  ['mkdir /data: permission denied', { writer: 'unknown' }, /If it runs in a pod, set securityContext\.fsGroup/],
  ['mkdir /data: permission denied', { writer: 'application' }, /\. Set securityContext\.fsGroup/],
  ['mkdir /data: permission denied', component, /SELinux/],
  ['mkdir /data: permission denied', { writer: 'unknown', distribution: 'OpenShift' }, /random UID/],
  ['mkdir /var/lib/kubelet/pki: permission denied', { writer: 'unknown' }, /SELinux/],
  ['unable to start container process: exec: "bash": executable file not found in $PATH', component, /container's command/],
  ['User "system:node:cp-1" cannot list resource "secrets"', component, /^(?!.*Add the verb).*right user/],
  ['dial tcp: lookup db: no such host', component, /node's \/etc\/resolv\.conf/],
  ['You must be logged in to the server (Unauthorized)', { writer: 'unknown', distribution: 'EKS' }, /\. On EKS, the IAM role/],
  [
    'Unable to connect to the server: x509: certificate has expired',
    { writer: 'unknown', distribution: 'k3s' },
    /^(?!.*kubeadm).*k3s\.yaml/,
  ],
  [
    '0/3 nodes are available: 1 node(s) had taint {node-role.kubernetes.io/master: }, 2 Too many pods.',
    { writer: 'event' },
    /^(?!.*taint).*maxPods/,
  ],
  ['Back-off pulling image "web:1"', { writer: 'event', nearby: ['Failed to pull image "web:1": toomanyrequests'] }, /rate limiting/],
])('the advice for "%s" depends on the circumstances %j', (text, circumstances, expected) => {
  expect(explanationOf(text, circumstances)).toMatch(expected)
})

test.each([
  [[], /is in the image/],
  [[{ name: 'data', hostPath: { path: '/srv' } }], /fsGroup does not apply to volume data/],
  [[{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }], /^(?!.*in the image).*Set securityContext\.fsGroup/],
])('the advice for a denied path fits the volumes %j of a live pod', (volumes, expected) => {
  const container = { name: 'main', volumeMounts: volumes.map(({ name }) => ({ name, mountPath: '/data' })) }
  const live = { container, pod: { metadata: {}, spec: { containers: [container], volumes } } }

  expect(explanationOf('mkdir /data/cache: permission denied', { ...application, live })).toMatch(expected)
})

test('every command only reads, and follows the rules for commands', () => {
  const readers =
    /^(?:kubectl (?:get|describe|auth can-i|api-resources|version$|config (?:view|get-contexts)|exec .* -- (?:cat|df))|helm (?:repo )?list|cat|df|ls|lsblk|lsmod|namei|findmnt|getent|free|uname|ss|ip (?:route|-brief address)$|openssl x509 -noout|sysctl(?! -w)|timedatectl$)/
  const commands = samples.flatMap(({ text }) => [application, component].flatMap((each) => failureKindOf(text, each)?.commands ?? []))

  expect(commands.filter((command) => !readers.test(command))).toEqual([])
  expect(commands.flatMap((command) => brokenRules([command]))).toEqual([])
})

test('a denied request can be confirmed as its account', () => {
  const line = 'User "system:serviceaccount:shop:web" cannot get resource "deployments/scale" in API group "apps" in the namespace "pay"'

  expect(failureKindOf(line, application).commands).toEqual([
    'kubectl auth can-i get deployments.apps --subresource=scale -n pay --as=system:serviceaccount:shop:web',
  ])
})

test('an explanation has no password from its line', () => {
  expect(explanationOf('cannot connect to postgres://web:Tr0ubad0ur@db:5432/shop: connection refused')).toMatch(
    /^(?!.*Tr0ubad0ur).*db:5432/,
  )
})

test('after the redaction of a bundle, an explanation is the same up to its first placeholder, or is left out', () => {
  const placeholders = new Placeholders()
  const policy = {
    isKnown: (word) => vocabulary.has(word),
    isName: () => false,
    keepsNumbers: true,
    hide: (value) => placeholders.hide(value),
  }
  const changed = samples.filter(({ text }) => {
    const [start] = (explanationOf(redactWords(text, policy)) ?? '').split('redacted-')
    return !explanationOf(text).startsWith(start)
  })

  expect(changed).toEqual([])
})

test.each([
  ['failed to list *v1alpha1.Widget: 404 page not found', 'unknown-api'],
  ['Error from server (NotFound): Unable to list "example.com/v1, Resource=widgets": 404 page not found', 'resource-not-served'],
  ['failed to list *v1.PartialObjectMetadata: 404 page not found', undefined],
  ['GET /favicon.ico: 404 page not found', undefined],
])('with the message of Kubernetes v1.38 for an unknown path, "%s" is %s', (text, id) => {
  expect(failureKindOf(text, application)?.id).toBe(id)
})
