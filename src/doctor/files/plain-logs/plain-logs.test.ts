import { describe, expect, test } from 'vitest'
import { diagnose } from '../../verdict/diagnose.js'
import { diagnoseText, savedTexts } from '../../errors/components/testdata/diagnose-text.js'
import { examineLogs } from './examine-logs.js'

const clock = (second) => new Date(second * 1_000).toISOString().slice(11, 19)
const klog = (level, second, text) => `${level}0301 ${clock(second)}.000000     900 run.go:72] ${text}`
const journal = (second, tag, text, node = 'one') => `Mar 01 ${clock(second)} ${node} ${tag}[900]: ${text}`
const kubelet = (level, second, text, node) => journal(second, 'kubelet', klog(level, second, text), node)
const exited = (second) => journal(second, 'systemd', 'kubelet.service: Main process exited, code=exited, status=1/FAILURE')
const crash = (second, error) => [kubelet('E', second, `"command failed" err="${error}"`), exited(second)]
const routine = (from, count = 12) => Array.from({ length: count }, (_, at) => kubelet('I', from + at * 10, '"SyncLoop UPDATE"'))
const repeated = (from, text) => [0, 5, 10].map((second) => kubelet('E', from + second, text))

const badFlag = 'failed to parse kubelet flag: unknown flag: --network-plugin'
const swap = 'failed to run Kubelet: running with swap on is not supported'
const refused = 'dial tcp 10.0.0.1:6443: connect: connection refused'
const expired = 'Get "https://10.0.0.1:6443/api": x509: certificate has expired or is not yet valid'
const causesOf = async (input) => (await diagnoseText(Array.isArray(input) ? input.flat().join('\n') : input)).causes
const headlinesOf = async (input) => (await causesOf(input)).map(({ cause }) => cause)

describe('a journal as people paste it', () => {
  const lines = [10, 20].flatMap((second) => crash(second, badFlag))
  const clean = lines.join('\n')

  test('names the cause and the command that confirms it', async () => {
    expect(await diagnoseText(clean)).toMatchObject({
      verdict: 'unhealthy',
      causes: [
        {
          check: 'plain-logs',
          cause: 'the kubelet on one rejects the unknown flag --network-plugin',
          confidence: 'certain',
          advice: expect.stringContaining('kubeadm-flags.env'),
          commands: [expect.stringMatching(/^grep .* --network-plugin /)],
        },
      ],
    })
  })

  const variants = {
    'with prompts': `root@one:~# journalctl -u kubelet\n-- Logs begin at Mon --\n${clean}\nroot@one:~# `,
    'with colors': lines.map((line) => `\u001b[0;1;31m${line}\u001b[0m`).join('\n'),
    'with CRLF': lines.join('\r\n'),
    'in Markdown': `\`\`\`console\n${lines.map((line) => `> ${line}`).join('\n')}\n\`\`\``,
    'without line breaks': lines.join(' '),
    'wrapped by a terminal': lines.flatMap((line) => line.match(/.{1,66}/g)).join('\n'),
    'in another language': clean.replaceAll('Mar 01', '3月 01'),
    'with ISO times': clean.replace(/Mar 01 (\S+)/g, '2030-03-01T$1+0100'),
    'with curly quotes': clean.replace(/"(.*?)"/g, '“$1”'),
    'among other services': [
      journal(5, 'sshd', 'error: connection refused'),
      clean,
      journal(25, 'cron', 'fatal: no space left on device'),
    ].join('\n'),
    'after a table': `$ kubectl get nodes\nNAME   STATUS     AGE\none    NotReady   3d\n${clean}`,
  }

  test.each(Object.entries(variants))('%s has the same result', async (_, text) => {
    expect(await headlinesOf(text)).toEqual(await headlinesOf(clean))
  })

  test('with a cut line asks for the whole log', async () => {
    const [{ advice }] = await causesOf([kubelet('E', 1, '"command failed" err="failed to run Kubelet: could not sta>'), exited(1)])

    expect(advice).toContain('The line is cut')
  })
})

describe('the course of a log', () => {
  test.each([
    ['the last exit counts', [crash(10, badFlag), crash(20, swap)], /^swap is on/],
    ['an unknown exit hides an older known one', [crash(10, swap), crash(20, 'the moon is full')], /exits with an error: the moon is full/],
    [
      'the last words explain an exit, not the report of an old systemd',
      [journal(1, 'kubelet', 'the moon is full'), exited(1), journal(1, 'systemd', 'kubelet.service failed.')],
      /exits with an error: the moon is full/,
    ],
    ['an exit counts while the next run is young', [crash(10, swap), routine(20, 2)], /^swap is on/],
    ['a reason beats a timeout', [repeated(10, expired), crash(30, 'timed out waiting for the condition')], /certificate has expired/],
    ['a far error does not explain an exit', [repeated(1, expired), routine(20), crash(200, 'the moon is full')], /the moon is full/],
    ['a cause beats its effects', [repeated(10, expired), repeated(30, 'node "one" not found')], /certificate has expired/],
    ['an old cause explains a current effect', [repeated(10, expired), repeated(900, 'node "one" not found')], /certificate has expired/],
    ['errors after a recovery count', [crash(10, swap), routine(20), repeated(200, refused)], /nothing listens at 10.0.0.1:6443/],
  ])('%s', async (_, lines, expected) => {
    expect(await headlinesOf(lines)).toEqual([expect.stringMatching(expected)])
  })

  test.each([
    ['an exit before a long run', [crash(10, swap), routine(20)], 1],
    ['an exit before the node registered', [crash(10, swap), kubelet('I', 20, '"Successfully registered node"')], 1],
    ['errors that stopped long ago', [repeated(10, expired), routine(200)], 1],
    ['errors before the node registered', [repeated(10, refused), kubelet('I', 21, '"Successfully registered node"')], 1],
    ['unknown errors that fill the log', [repeated(10, 'failed to polish the brass')], 1],
    ['one failed request in a long log', [routine(1, 60), kubelet('E', 600, refused)], 1],
    ['an unknown error among routine', [routine(1), kubelet('E', 130, 'failed to polish the brass')], 1],
    ['routine', [routine(1)], 0],
  ])('%s is no failure, and not healthy either', async (_, lines, count) => {
    const { verdict, causes, observations } = await diagnoseText(lines.flat().join('\n'))

    expect({ verdict, causes, count: observations.length }).toEqual({ verdict: 'inconclusive', causes: [], count })
  })
})

describe('systemctl status', () => {
  const status = (active, ...rest) => [
    '● kubelet.service - kubelet',
    '     Loaded: loaded (kubelet.service)',
    `     Active: ${active}`,
    ...rest,
  ]
  const restarting = [
    'activating (auto-restart) (Result: exit-code)',
    '    Process: 9 ExecStart=/usr/bin/kubelet (code=exited, status=1/FAILURE)',
  ]

  test.each([
    [status(...restarting), [/exits with status 1\/FAILURE, and this text does not show why/]],
    [status(...restarting, ...crash(10, swap)), [/^swap is on/]],
    [status('inactive (dead)'), [/is stopped/]],
    [status('active (running) since Fri; 2 days ago', '    Process: 8 ExecStartPre=/sbin/modprobe (code=exited, status=1/FAILURE)'), []],
  ])('%j has the causes %s', async (lines, expected) => {
    expect(await headlinesOf(lines)).toEqual(expected.map((pattern) => expect.stringMatching(pattern)))
  })
})

describe('several logs', () => {
  const kubeadm = [
    '[WARNING Swap]: swap is enabled',
    '[kubelet-check] The kubelet is not healthy after 4m0s',
    'error execution phase wait-control-plane',
  ]

  test("kubeadm's warning is the likely cause of its timeout, unless the kubelet's journal has another", async () => {
    expect(await causesOf(kubeadm)).toMatchObject([{ cause: expect.stringMatching(/^swap is on/), confidence: 'likely' }])
    expect(await headlinesOf([kubeadm, crash(10, badFlag)])).toEqual([expect.stringContaining('--network-plugin')])
  })

  test('a program that runs several components has one log, in which an old exit is past', async () => {
    const k3s = (second, text) => journal(second, 'k3s', text)
    const exit = k3s(1, 'E0301 00:00:01.000000 9 server.go:1] "Error running ProxyServer" err="open /srv/a: no such file or directory"')
    const later = routine(10).map((_, at) => k3s(10 + at * 10, 'I0301 00:00:10.000000 9 kubelet_getters.go:1] "Pod status updated"'))

    expect(await headlinesOf([exit, later[0]])).toEqual([expect.stringMatching(/^k3s on one needs the file/)])
    expect(await headlinesOf([exit, later])).toEqual([])
  })

  test('each node has its own cause', async () => {
    const lines = [kubelet('F', 1, swap, 'one'), kubelet('F', 2, badFlag, 'two')]

    expect(await headlinesOf(lines)).toEqual([expect.stringMatching(/^swap is on at one/), expect.stringMatching(/on two rejects/)])
  })

  const cri = (second, text) => `2030-03-01T${clock(second)}.000000000Z stderr F ${text}`
  const pod = (name, container, run = 0) => `one/pods/kube-system_${name}_${'0'.repeat(32)}/${container}/${run}.log`
  const damaged = (second) => cri(second, 'panic: freepages: failed to get all reachable pages')
  const noEtcd = (second) => cri(second, klog('W', second, 'dial tcp 127.0.0.1:2379: connect: connection refused'))

  test('in `kind export logs`, the failure of etcd explains the others', async () => {
    const causes = await causesOf({
      'one/kubelet.log': repeated(10, refused).join('\n'),
      [pod('etcd-one', 'etcd')]: damaged(20),
      [`one/containers/etcd-one_kube-system_etcd-${'a'.repeat(64)}.log`]: damaged(20),
      [pod('kube-apiserver-one', 'kube-apiserver')]: [10, 15, 20].map(noEtcd).join('\n'),
      [pod('shop', 'main')]: cri(20, 'FATAL: no license'),
    })

    expect(causes).toMatchObject([{ cause: expect.stringContaining('data is damaged'), leadsTo: { length: 2 } }])
  })

  test.each([
    ['a later run works', { [pod('etcd-one', 'etcd', 1)]: cri(30, 'ready to serve client requests') }],
    ['its container is long gone', { [pod('kube-proxy-a', 'kube-proxy')]: cri(3_000, 'synced') }],
  ])('a crash is no failure if %s', async (_, files) => {
    expect(await causesOf({ ...files, [pod('etcd-one', 'etcd')]: damaged(20) })).toEqual([])
  })

  test('a directory reports no error that is past or doubtful and harmless', async () => {
    const { observations } = await diagnoseText({
      'kubelet.log': [crash(10, swap), routine(20)].flat().join('\n'),
      [pod('web', 'main')]: [1, 2, 3].map((second) => cri(second, 'ERROR dial tcp 10.96.0.7:80: i/o timeout')).join('\n'),
      [pod('shop', 'main')]: cri(20, 'panic: no license'),
    })

    expect(observations).toMatchObject([{ cause: 'container main of Pod kube-system/shop exits with an error: panic: no license' }])
  })

  test.each([
    ['True', 'healthy'],
    ['Unknown', 'unhealthy'],
  ])('next to a Node whose Ready is %s, the journal of an export is %s', async (status, verdict) => {
    const { streams } = savedTexts({ 'kubelet.log': crash(10, swap).join('\n') })
    const node = { metadata: { name: 'one.example' }, status: { conditions: [{ type: 'Ready', status }] } }

    expect(diagnose([await examineLogs(streams, [node])]).verdict).toBe(verdict)
  })
})

describe('other text', () => {
  test("an application's log gets its error, without a password or the advice for a component", async () => {
    const causes = await causesOf('starting\npanic: invalid recipe: cannot use postgres://app:Tr0ubad0ur@db/shop')

    expect(causes).toMatchObject([{ cause: expect.stringMatching(/^the program exits with an error: .*invalid recipe/), commands: [] }])
    expect(JSON.stringify(causes)).not.toContain('Tr0ubad0ur')
  })

  test('notes in a directory are no log', () => {
    expect(savedTexts({ 'README.md': crash(10, swap).join('\n'), 'notes.txt': 'error: buy milk' }).streams).toEqual([])
  })
})

test('a component that works gets no repair, and one that fails does', async () => {
  const denied = 'failed to list *v1.Node: nodes is forbidden: User "system:kube-scheduler" cannot list resource "nodes" in API group ""'
  const working = await diagnoseText([kubelet('E', 0, denied), ...routine(10)].join('\n'))
  expect([working.causes, working.observations[0].advice]).toEqual([[], expect.stringContaining('change nothing yet')])
  expect((await causesOf(crash(0, swap)))[0].advice).not.toContain('change nothing')
})

test.each([
  ['ERROR cannot open /etc/app/extra.conf: no such file or directory', true],
  ['ERROR the frobnicator is out of walruses', true],
  ['panic: open /etc/app/extra.conf: no such file or directory', false],
])('the repair for %j has a condition: %s', async (line, hasCondition) => {
  const { causes, observations } = await diagnoseText(line)
  expect([...causes, ...observations][0].advice.includes('needed only if something does not work')).toBe(hasCondition)
})
