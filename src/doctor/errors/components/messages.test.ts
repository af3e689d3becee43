import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { wrappings } from '../../testdata/wrappings.js'
import { installationOf } from './installations.js'
import { matchesIn } from './matches.js'
import { filledCommand } from './message.js'
import { messageIds, messages } from './messages.js'
import { statementOf } from './statement.js'

const samples = readFileSync(new URL('testdata/samples.txt', import.meta.url), 'utf8')
  .split('\n')
  .flatMap((line) => (/^[a-z]/.test(line) ? { .../^(?<id>\w+) (?<writer>\S+) (?<text>.*)/.exec(line).groups } : []))

const supplied = ['who', 'node', ...Object.keys(installationOf('kubeadm', undefined))]

function matchIn(text, writer, isFatal = true) {
  const lines = [{ ms: 0, text }]
  return matchesIn(lines, writer, isFatal ? lines : [])[0]
}

test('every message has a sample', () => {
  expect(samples.map(({ id }) => id).toSorted()).toEqual(messageIds.toSorted())
})

test.each(samples)('no earlier row takes the sample of $id', ({ id, writer, text }) => {
  expect(matchIn(text, writer)?.id).toBe(id)
})

test.each(Object.keys(wrappings))('every sample matches with %s', (name) => {
  expect(samples.filter(({ id, writer, text }) => matchIn(wrappings[name](text), writer)?.id !== id)).toEqual([])
})

test.each(['[WARNING] plugin/kubernetes: starting server', '[ERROR] plugin/cache: no entry'])('%s is no mistake in a Corefile', (text) => {
  expect(matchIn(text, 'coredns')?.id).not.toBe('corefileInvalid')
})

test.each(messageIds)('every pattern of %s has the values that its sentences need', (id) => {
  const { cause, remedy, patterns } = messages[id]
  const needed = [...`${cause} ${remedy}`.matchAll(/\{(\w+)\}/g)].map(([, name]) => name).filter((name) => !supplied.includes(name))

  for (const { source } of patterns) expect(needed.filter((name) => !source.includes(`(?<${name}>`))).toEqual([])
})

test.each(samples.filter(({ id }) => messages[id].kind))('the kind of failure words $id', ({ writer, text }) => {
  const { cause, remedy } = statementOf(matchIn(text, writer), { who: 'the kubelet' })

  expect([cause, remedy]).toEqual([expect.stringMatching(/^the kubelet \w+ /), expect.stringMatching(/^[A-Z](?!.*in a pod).*\.$/)])
})

test('a command that confirms a cause changes nothing', () => {
  const readers =
    /^(?:cat|ls|grep|df|du|free|find|findmnt|namei|stat|uname|nproc|hostname|env|tail|ss|getent|pgrep|lsmod|modinfo|vmstat|dmesg -l|timedatectl$|sha256sum|openssl x509 -noout|curl -k -m|command -v|sysctl(?! -w)|swapon --show|ip (?:route$|-brief address|address show)|iptables-save|\S+ --version|systemd-detect-virt|journalctl -u|systemctl (?:show|--no-pager status)|(?:time )?crictl (?:ps|logs|images|pull)|ctr plugins ls|containerd config dump|docker (?:info|version)|kubectl (?:get|version|auth can-i)|kubeadm (?:certs check-expiration|token list|version|config (?:print|images list)))/
  const commands = messageIds.flatMap((id) => messages[id].confirm?.split(/; | \| /) ?? [])

  expect(commands.filter((command) => !readers.test(command) || /[>&]|-delete|-exec/.test(command))).toEqual([])
})

test.each([
  [{ file: '/a b/$(id)' }, "ls -l '/a b/$(id)'"],
  [{ file: '-rf' }, 'ls -l NAME'],
  [{}, undefined],
])('a command with the values %j is %s', (values, expected) => {
  expect(filledCommand('ls -l {file}', values)).toBe(expected)
})

test.each([
  ['a message of exits on another line', 'open /a/b: no such file or directory', 'kubelet', false],
  ["another component's message", 'running with swap on', 'etcd', true],
  ['common words from an unknown program', 'invalid configuration: no port', undefined, true],
  ['the help of a flag', '      --fail-swap-on   Fails when running with swap on', 'kubelet', true],
  ["a new kubelet's wait for its runtime", 'PLEG is not healthy: pleg has yet to be successful', 'kubelet', false],
  ['a pull that works', 'PullImage "web:1" returns image reference "sha256:00"', 'containerd', false],
  ['a deleted CRD', 'failed to list *v1.PartialObjectMetadata: the server could not find the requested resource', undefined, false],
  ['a service that systemd stops', 'Main process exited, code=killed, status=15/TERM', 'kubelet', false],
])('%s is no known message', (_, text, writer, isFatal) => {
  expect(matchIn(text, writer, isFatal)?.id).toBeUndefined()
})

test('a statement has no password from its line', () => {
  const match = matchIn('proxyconnect tcp: cannot use http://admin:Tr0ubad0ur@proxy:3128', 'kubelet')

  expect(statementOf(match, { who: 'the kubelet' }).message).toMatch(/^cannot use http:(?!.*Tr0ubad0ur).*proxy:3128$/)
})

test('a sentence and its command have no password from their values', () => {
  const match = matchIn('failed to get sandbox image "https://admin:Tr0ubad0ur@registry.example/pause:3"', 'kubelet')
  const { cause, script } = statementOf(match, { who: 'the kubelet' })

  expect(cause).toContain('registry.example/pause:3')
  expect(`${cause} ${script}`).not.toContain('Tr0ubad0ur')
})

const notKubeadm = ['EKS', 'GKE', 'AKS', 'k3s', 'RKE2', 'MicroK8s', 'k0s', 'Talos', 'OpenShift', 'minikube']

test.each(notKubeadm)('no advice for %s has the commands or paths of kubeadm', (distribution) => {
  const rows = samples.map(({ id, text }) => ({ row: messages[id], values: { line: text.replaceAll('/etc/kubernetes', '/srv') } }))
  const statements = rows
    .filter(({ row }) => row.from?.join() !== 'kubeadm')
    .map((match) => statementOf(match, { who: 'the kubelet', component: 'kubelet', distribution }))

  expect(statements.filter(({ remedy, script }) => /kubeadm|\/etc\/kubernetes/.test(`${remedy} ${script}`))).toEqual([])
})

test.each([
  ['EKS', /^On EKS.*IAM role/, undefined],
  ['kubeadm', /^Its client certificate(?!.*EKS)/, 'kubeadm certs check-expiration'],
  [undefined, /^Its client certificate.*On EKS/, undefined],
])('a kubelet that is unauthorized on %s gets the advice for that distribution', (distribution, remedy, script) => {
  const match = matchIn('"Unable to register node with API server" err="Unauthorized"', 'kubelet')

  expect(statementOf(match, { who: 'the kubelet', distribution })).toMatchObject({ remedy: expect.stringMatching(remedy), script })
})

test.each([
  [3, 'hint'],
  [30, 'effect'],
])('%i lines in which CoreDNS waits for the API count as a %s', (length, meaning) => {
  const lines = Array.from({ length }, () => ({ ms: 0, text: '[INFO] plugin/ready: Still waiting on: "kubernetes"' }))

  expect(matchesIn(lines, 'coredns')[0].row.is).toBe(meaning)
})
