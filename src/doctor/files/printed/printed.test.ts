import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { directoryWith, fileWith } from '../../../copy/read/testdata/files.js'
import { examineFiles } from '../examine-files.js'
import { expectCommandRules } from '../../testdata/command-rules.js'
import { PrintedTexts } from './printed-texts.js'

async function diagnosisOf(text) {
  const { diagnosis } = await examineFiles([fileWith(text)], {})
  expect(diagnosis.verdict).not.toBe('healthy')
  // The random name of the file's directory can contain NaN.
  expect(JSON.stringify(diagnosis).replaceAll(/quorate-test-\w+/g, '')).not.toMatch(/undefined|NaN|Infinity|failed unexpectedly/)
  expectCommandRules(diagnosis.causes)
  return diagnosis
}
const headlinesOf = async (text) => (await diagnosisOf(text)).causes.map(({ cause }) => cause)
const firstOf = async (text) => (await diagnosisOf(text)).causes[0]
const eachLine = (change) => (text) => text.split('\n').map(change).join('\n')
const warning = (reason, source, message, age = '1m (x5 over 9m)') => `  Warning  ${reason}  ${age}  ${source}  ${message}\n`

describe.each(['v1.17', 'v1.34'])('the output of kubectl %s', (version) => {
  // scripts/record-printed/record.sh writes these files.
  const transcript = readFileSync(new URL(`testdata/kubectl-${version}.txt`, import.meta.url), 'utf8')
  const outputOf = (command) => transcript.split(`$ kubectl ${command}\n`)[1].split('$ kubectl ')[0]
  const missingMap = /^ConfigMap shop\/till-settings does not exist/
  const missingSecret = /^Secret shop\/till-login does not exist/
  const missingImage = /^image registry.example\/till:9 of Pod shop\/pull cannot be pulled: registry.example has no such image/
  const missingClass = /^PersistentVolumeClaim shop\/data is not bound: StorageClass fast does not exist/
  const missingAccount = /shop\/billing\S* cannot create pods: ServiceAccount shop\/biller does not exist/

  test('has every cause, and leaves only its commands unread', async () => {
    const expected = [
      missingMap,
      missingSecret,
      missingImage,
      missingClass,
      missingAccount,
      /^Pod shop\/picky cannot be scheduled: no node has the label disk=ssd/,
      /^container worker of Pod shop\/hungry is OOMKilled because it exceeds its memory limit of 64Mi/,
      /^Service shop\/web selects app=webb, but Deployment shop\/web labels its pods app=web/,
    ]
    const headlines = await headlinesOf(transcript)
    const printed = new PrintedTexts(undefined)
    printed.take({ source: 'paste', path: '', text: transcript, isNamed: true })

    expect(headlines).toEqual(expect.arrayContaining(expected.map((pattern) => expect.stringMatching(pattern))))
    expect(headlines).toHaveLength(expected.length)
    expect(printed.rests(new Set())[0].text.replace(/^\$.*/gm, '').trim()).toBe('')
  })

  describe.each(
    Object.entries({
      'as printed': (text) => text,
      indented: eachLine((line) => `    ${line}`),
      quoted: eachLine((line) => `> ${line}`),
      'between prose': (text) => `My pod does not start:\n\n\`\`\`\n${text}\`\`\`\nAny idea?\n`,
      'with collapsed spaces': eachLine((line) => line.trim().replace(/ +/g, ' ')),
      'with tabs and CRLF': eachLine((line) => `${line.replace(/ {2,}/g, '\t')}\r`),
    }),
  )('%s', (_, pasted) => {
    test.each([
      ['describe pod unmounted -n shop', missingMap],
      ['describe pod keyless -n shop', missingSecret],
      ['describe pod pull -n shop', missingImage],
      ['describe pod picky -n shop', /^Pod shop\/picky cannot be scheduled: no usable node matches its nodeSelector/],
      ['describe pod hungry -n shop', /^container worker of Pod shop\/hungry is OOMKilled .* 64Mi$/],
      ['describe pvc data -n shop', missingClass],
      ['describe replicasets -l app=billing -n shop', missingAccount],
      ['describe service web -n shop', /^Service shop\/web has no endpoints$/],
    ])('%s', async (command, headline) => {
      expect(await headlinesOf(pasted(outputOf(command)))).toEqual([expect.stringMatching(headline)])
    })

    test.each(['describe pod -l app=web -n shop', 'describe nodes', 'get nodes', 'get services -n shop'])(
      '%s has no problem',
      async (command) => {
        expect(await diagnosisOf(pasted(outputOf(command)))).toMatchObject({ verdict: 'inconclusive', causes: [], observations: [] })
      },
    )
  })

  test.each([
    ['0/2 nodes', /no node has the label disk=ssd/],
    ['0/3 nodes', /no usable node matches its nodeSelector/],
  ])('two described nodes are all nodes only if the scheduler counts them: %s', async (count, headline) => {
    const pod = outputOf('describe pod picky -n shop').replaceAll('0/2 nodes', count)

    expect(await headlinesOf(`${pod}\n${outputOf('describe nodes')}`)).toEqual([expect.stringMatching(headline)])
  })

  test('the nodes do not hide the reason of a pod whose PVC is not described', async () => {
    const pod = outputOf('describe pod picky -n shop')
      .replace(/^Volumes:\n/m, 'Volumes:\n  data:\n    Type:  PersistentVolumeClaim\n    ClaimName:  data\n')
      .replace(/(0\/2 nodes are available: ).*/, '$1pod has unbound immediate PersistentVolumeClaims.')

    expect(await headlinesOf(`${pod}\n${outputOf('describe nodes')}`)).toEqual([
      expect.stringMatching(/PersistentVolumeClaim is not bound/),
    ])
  })

  test.each([
    ['TCP', []],
    ['UDP', [expect.stringMatching(/^port 80 of Service shop\/web forwards UDP/)]],
  ])('a described Service that forwards %s is compared with its described pods', async (protocol, headlines) => {
    const service = outputOf('describe service web -n shop')
      .replace('app=webb', 'app=web')
      .replace(/^Port: .*/m, `Port:  http  80/${protocol}`)
      .replace(/^Endpoints:.*/m, 'Endpoints:  10.244.1.2:80')
    const pod = outputOf('describe pod -l app=web -n shop').replace(':http/ready', ':8080/ready')

    expect(await headlinesOf(`${service}\n${pod}`)).toEqual(headlines)
  })

  test.each([
    ['app=web', [0], 'Service shop/web has no pods, because Deployment shop/web-0 has 0 replicas'],
    ['app=web', [1], 'Service shop/web has no endpoints'],
    ['app=web', [0, 1], 'Service shop/web has no endpoints'],
    ['app=other', [0], 'Service shop/web has no endpoints'],
  ])('a Service with the selector %s next to Deployments with %j replicas', async (selector, counts, headline) => {
    const service = outputOf('describe service web -n shop').replace('app=webb', selector)
    const [described] = /^Name: +web$.*/ms.exec(outputOf('describe deployments -n shop'))
    const deployments = counts.map((count, at) =>
      described
        .replace(/^Name: .*/, `Name:  web-${at}`)
        .replace(/^Replicas:.*/m, `Replicas:  ${count} desired | ${count} updated | ${count} total | ${count} available | 0 unavailable`),
    )

    expect(await headlinesOf([service, ...deployments].join('\n'))).toEqual([headline])
  })

  test('a named target port without endpoints is not taken for a number', async () => {
    const service = outputOf('describe service web -n shop').replace('app=webb', 'app=web').replace('8080/TCP', 'http/TCP')
    const pod = outputOf('describe pod -l app=web -n shop').replace(':http/ready', ':8080/ready')

    expect(await headlinesOf(`${service}\n${pod}`)).toEqual(['Service shop/web has no endpoints'])
  })

  const lists = ['get events -n shop', 'get events -n shop -o wide', 'get events -A --field-selector=type=Warning', 'events -n shop']
  test.each(lists.filter((command) => transcript.includes(`kubectl ${command}\n`)))(
    '%s has the causes, but its heading is optional',
    async (command) => {
      const rows = outputOf(command).replace(/.*\n/, '')

      expect(await headlinesOf(`$ kubectl ${command}\n${rows}`)).toEqual(
        expect.arrayContaining(
          [missingMap, missingSecret, missingImage, missingClass, missingAccount].map((each) => expect.stringMatching(each)),
        ),
      )
    },
  )

  test.each(['get pods -n shop', 'get pods -n shop -o wide', 'get pods -A', 'get all -n shop'])(
    '%s has the failing pod',
    async (command) => {
      const headlines = await headlinesOf(outputOf(command))

      expect(headlines).toContainEqual(expect.stringMatching(/keyless has the status CreateContainerConfigError$/))
      expect(headlines.join()).not.toMatch(/web|scheduler/)
    },
  )

  test.each(['describe pod -l app=web -n shop', 'describe nodes'])('no cut turns %s into a failure', async (command) => {
    const lines = outputOf(command).split('\n').slice(0, 60)
    for (let at = 1; at < lines.length - 2; at++)
      for (const part of [lines.slice(0, at), lines.slice(at)]) expect(await headlinesOf(part.join('\n')), part.join('\n')).toEqual([])
  })

  test('a description that lost its head keeps its cause', async () => {
    const lines = outputOf('describe pod unmounted -n shop').trimEnd().split('\n')
    for (let at = 1; at < lines.length; at++)
      expect(await headlinesOf(lines.slice(at).join('\n'))).toEqual([expect.stringMatching(/till-settings does not exist/)])
  })

  test('a named target port counts by its number, because a description can lack the names of ports', async () => {
    const named = transcript
      .replace(/^(TargetPort: +)8080/m, '$1http')
      .replace(/^(Endpoints:).*/m, '$1  10.0.0.7:8080')
      .replaceAll('app=webb', 'app=web')

    expect((await headlinesOf(named)).filter((headline) => headline.includes('Service shop/web'))).toEqual([])
  })

  test('a Service next to some pods is not said to select none', async () => {
    const working = outputOf('describe service web -n shop').replace(/^Endpoints:.*/m, 'Endpoints:  10.0.0.7:8080')

    expect(await headlinesOf(working + outputOf('describe pod -l app=web -n shop'))).toEqual([])
  })
})

describe('events', () => {
  const missing = 'MountVolume.SetUp failed for volume "certs" : secret "tls" not found'
  const timeout = 'Unable to attach or mount volumes: unmounted volumes=[certs]: timed out waiting for the condition'

  test.each([
    ['with a node in the source', warning('FailedMount', 'kubelet, node-1', missing)],
    ['without an age', `Warning  FailedMount  <unknown>  kubelet  ${missing}`],
    ['of a description before v1.8', `  9m\t1m\t12\t{kubelet node-1}\t\tWarning\tFailedMount\t${missing}`],
    ['of a list before v1.12', `1m   9m   12   api-0.15a7c3f2e1d4b6a9   Pod   Warning   FailedMount   kubelet, node-1   ${missing}`],
    ['of a list before v1.14', `1m   Warning   FailedMount   Pod   ${missing}`],
    [
      'on one line',
      `Events: Type Reason Age From Message ---- Normal Scheduled 9m default-scheduler Assigned Warning FailedMount 1m kubelet ${missing}`,
    ],
    ['after prose', `All I get is ${warning('FailedMount', 'kubelet', missing)}`],
    ['before a timeout', warning('FailedMount', 'kubelet', missing) + warning('FailedMount', 'kubelet', timeout, '5s')],
  ])('%s', async (_, text) => {
    expect((await firstOf(text)).cause).toMatch(/^Secret tls does not exist/)
  })

  test('commands have placeholders for the names that the text lacks', async () => {
    expect(await firstOf(warning('BackOff', 'kubelet', 'Back-off restarting failed container'))).toMatchObject({
      cause: 'a container of the pod keeps exiting',
      commands: ['kubectl logs POD -n NAMESPACE -c CONTAINER --previous'],
      isFallback: true,
    })
  })

  test('an unknown warning precedes a back-off and a status', async () => {
    const events =
      warning('PolicyFailed', 'kubelet', 'profile strict is not loaded', '2m') +
      warning('BackOff', 'kubelet', 'Back-off restarting failed container')
    const rows = 'kube-system  dns-1  0/1  Error  3  9m\nkube-system  dns-2  0/1  Error  3  9m\n'

    expect((await firstOf(`${rows}\n${events}`)).cause).toMatch(/has the warning PolicyFailed: profile strict is not loaded/)
  })

  test('a warning that a later event has ended is only an observation', async () => {
    const text = `${warning('FailedMount', 'kubelet', missing, '5m')}  Normal  Started  4m  kubelet  Started container api\n`

    expect(await diagnosisOf(text)).toMatchObject({ causes: [], observations: [{ cause: expect.stringContaining('"tls" not found') }] })
  })

  test('a workload that has its pods is not blamed for an earlier rejection', async () => {
    const rejection = '5m  Warning  FailedCreate  replicaset/api-1  Error creating: serviceaccount "api" not found\n'
    const table = (ready) => `NAME  DESIRED  CURRENT  READY  AGE\napi-1  1  ${ready}  ${ready}  6m\n`

    expect(await headlinesOf(table(1) + rejection)).toEqual([])
    expect(await headlinesOf(table(0) + rejection)).toEqual([expect.stringContaining('cannot create pods')])
  })

  test('the warnings of a pod that a whole table lacks are left out', async () => {
    const events = `$ kubectl get events -n shop\n9m  Warning  FailedMount  pod/old  ${missing}\n`
    const table = (flags) => `$ kubectl get pods -n shop${flags}\nNAME  READY  STATUS  RESTARTS  AGE\nnew  1/1  Running  0  5m\n`

    expect(await headlinesOf(table('') + events)).toEqual([])
    expect(await headlinesOf(table(' -l app=new') + events)).toHaveLength(1)
  })

  test.each([
    [
      'FailedScheduling',
      'default-scheduler',
      "0/3 nodes are available: 1 node(s) had taint {gpu: yes}, that the pod didn't tolerate, 2 Insufficient memory.",
      /no node has enough memory/,
      /lower the resource requests/,
    ],
    [
      'FailedScheduling',
      'default-scheduler',
      '0/1 nodes are available: 1 node(s) had untolerated taint {node.kubernetes.io/disk-pressure: }.',
      /out of service/,
      /do not tolerate it/,
    ],
    [
      'FailedScheduling',
      'default-scheduler',
      '0/2 nodes are available: persistentvolumeclaim "data" not found.',
      /PersistentVolumeClaim data does not exist/,
      /Create/,
    ],
    [
      'FailedMount',
      'kubelet',
      'MountVolume.SetUp failed for volume "a" : mount failed: exit status 32\nMounting command: mount\nOutput: mount.nfs: access denied by server',
      /access denied by server/,
      /Export that path/,
    ],
    ['Failed', 'kubelet', "Error: couldn't find key url in ConfigMap shop/db", /ConfigMap shop\/db has no key url/, /add the key/],
    ['Failed', 'kubelet', 'Error: container has runAsNonRoot and image will run as root', /cannot start/, /runAsUser/],
    [
      'Failed',
      'kubelet',
      'Error: failed to start container "a": exec: "bash": executable file not found in $PATH',
      /cannot start: .*\$PATH$/,
      /container's command/,
    ],
    ['Unhealthy', 'kubelet', 'Readiness probe failed: HTTP probe failed with statuscode: 401', /is not ready/, /needs authentication/],
    ['Unhealthy', 'kubelet', 'Liveness probe failed: command "check" timed out', /fails its liveness probe/, /timeoutSeconds/],
    [
      'FailedGetResourceMetric',
      'horizontal-pod-autoscaler',
      'unable to fetch metrics from resource metrics API: not found',
      /metrics.k8s.io/,
      /metrics-server/,
    ],
    ['Evicted', 'kubelet', 'The node was low on resource: memory. ', /low on resource: memory/, /requests/],
  ])('%s from %s: %s', async (reason, source, message, cause, advice) => {
    expect(await firstOf(warning(reason, source, message))).toMatchObject({
      cause: expect.stringMatching(cause),
      advice: expect.stringMatching(advice),
    })
  })

  test("a program's own warning is no event", () => {
    const text = 'Warning: cache is cold\nWarning Disk almost full\n2024-01-02 10:00:00 Warning SlowQuery took 3s\n'

    expect(new PrintedTexts(undefined).take({ source: 'log', path: '', text, isNamed: true })).toBe(false)
  })
})

test('a description that starts in an init container keeps its other containers', async () => {
  const done = '  setup:\n    Container ID:  a\n    Image:  setup\n    State:  Terminated\n      Exit Code:  0\n    Ready:  True\n'
  const crashing = 'Containers:\n  api:\n    Image:  api\n    State:  Waiting\n      Reason:  CrashLoopBackOff\n'

  expect(await headlinesOf(done + crashing)).toEqual(['container api of the pod keeps exiting'])
})

describe('rows', () => {
  test.each([
    ['api-0  0/1  Pending  0  9m', 'Pod api-0 has the status Pending'],
    ['api-0  0/1  OOMKilled  4 (9s ago)  9m', 'Pod api-0 has the status OOMKilled'],
    ['shop  api-0  0/1  Init:Error  2  9m', 'Pod shop/api-0 has the status Init:Error'],
    [
      'NAME  TYPE  CLUSTER-IP  EXTERNAL-IP  PORT(S)  AGE\nweb  LoadBalancer  10.0.0.4  <pending>  80:31000/TCP  20m',
      'no load balancer controller has assigned an address to Service web',
    ],
    ['worker-1  NotReady  <none>  9d  v1.30.2', 'Node worker-1 has the status NotReady'],
  ])('%s states no more than it shows', async (row, headline) => {
    expect(await headlinesOf(row)).toEqual([headline])
  })

  test('a silent node gets no duration, because the time of the paste is unknown', async () => {
    const text = 'Name:  one\nRoles:  <none>\nConditions:\n  Ready  Unknown  NodeStatusUnknown  Kubelet stopped posting node status.\n'

    expect((await firstOf(text)).cause).toMatch(/^Node one has stopped reporting/)
  })

  test('a pod that has just started may only need time', async () => {
    expect(await diagnosisOf('api-0  0/1  ContainerCreating  0  4s')).toMatchObject({ causes: [], tooYoung: [{ name: 'api-0' }] })
  })
})

describe('other text', () => {
  const crashing = '$ kubectl get pods -n shop\nNAME  READY  STATUS  RESTARTS  AGE\napi-0  0/1  CrashLoopBackOff  7  9m\n'
  const log = 'starting\npanic: the price list is empty\n'
  const pod =
    'apiVersion: v1\nkind: Pod\nmetadata:\n  name: api\n  namespace: shop\nspec:\n  nodeName: one\n  containers: [{name: main, image: api}]\n'
  const exported = `${pod}status:\n  phase: Pending\n  containerStatuses:\n  - {name: main, state: {waiting: {reason: InvalidImageName}}}\n`

  test('the log of a crashing pod is its reason, in the same text or in a file of its own', async () => {
    const directory = directoryWith({ 'pods.txt': crashing, 'logs/api-0.log': log })
    const expected = [expect.stringMatching(/^a container of Pod shop\/api-0 .*the price list is empty/)]

    expect(await headlinesOf(`${crashing}$ kubectl logs api-0 -n shop\n${log}`)).toEqual(expected)
    expect((await examineFiles([directory], {})).diagnosis.causes.map(({ cause }) => cause)).toEqual(expected)
  })

  test('any other log is read as plain text', async () => {
    expect((await firstOf(crashing + log)).cause).toMatch(/^the program .*the price list is empty/)
  })

  test.each([
    ['below a command', `k get pod api -o yaml\n\n${exported}`],
    ['indented, between prose', `Here it is:\n\n${eachLine((line) => `    ${line}`)(exported)}\nThanks.`],
    ['above a table', `${exported}NAME  READY  STATUS  RESTARTS  AGE\nweb  1/1  Running  0  9m\n`],
  ])('an export is read %s', async (_, text) => {
    expect((await firstOf(text)).check).toBe('image-pull')
  })

  test('an export that was shortened is read as text, and counts as unread', async () => {
    const shortened = 'apiVersion: v1\nkind: Pod\nmetadata:\n  uid: a1\n  ...\nstatus:\n  message: "error: the disk is broken"\n'
    const diagnosis = await diagnosisOf(shortened)

    expect(diagnosis.input.unread).toBe(1)
    expect([...diagnosis.causes, ...diagnosis.observations][0].cause).toContain('the disk is broken')
  })

  test('a manifest hides no log, but alone it is an error', async () => {
    expect((await firstOf(pod + log.replace('starting\n', ''))).cause).toContain('the price list is empty')
    expect((await diagnosisOf(`${pod}Error from server (Forbidden): exceeded quota: small\n`)).input.used).toBe(1)
    await expect(diagnosisOf(pod)).rejects.toThrow('only manifests')
  })

  test.each(['$ kubectl get pods', '*****\nkind: of a banner\n*****', '[main] a: b: c'])('%j is not rejected', async (text) => {
    expect((await diagnosisOf(text)).verdict).toBe('inconclusive')
  })

  test.each(['utf16le', 'utf16be'])('UTF-8 lines after %s are read', async (encoding) => {
    const start = Buffer.from('\ufeffstarting\r\n'.repeat(3), 'utf16le')

    expect((await firstOf(Buffer.concat([encoding === 'utf16be' ? start.swap16() : start, Buffer.from(log)]))).cause).toContain(
      'price list',
    )
  })
})

test.each([
  [['api-7d9c5b6f4-x2k9z', 'api-7d9c5b6f4-q8w2n'], 1],
  [['api-7d9c5b6f4-x2k9z', 'mail-5b6f47d9c-q8w2n'], 2],
])('the crashes of %j and the log of the first are %d causes', async (names, count) => {
  const table = [
    '$ kubectl get pods',
    'NAME  READY  STATUS  RESTARTS  AGE',
    ...names.map((name) => `${name}  0/1  CrashLoopBackOff  7 (2m ago)  20m`),
  ]
  const headlines = await headlinesOf([...table, `$ kubectl logs ${names[0]}`, 'Error: mkdir /data/cache: permission denied'].join('\n'))
  expect(headlines).toHaveLength(count)
  expect(headlines.join()).toContain('permission denied')
})
