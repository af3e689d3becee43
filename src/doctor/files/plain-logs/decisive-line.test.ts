import { describe, expect, test } from 'vitest'
import { diagnoseText } from '../../errors/components/testdata/diagnose-text.js'

const clock = (second) => `2030-03-01 ${new Date(second * 1_000).toISOString().slice(11, 19)}`
const logged = (level, text, second = 1) => `${clock(second)} ${level} ${text}`
const routine = (count, from = 2) => Array.from({ length: count }, (_, at) => logged('INFO', 'baked a loaf', from + at / 10))
const times = (count, line) => Array.from({ length: count }, () => line)

async function firstOf(lines) {
  const { verdict, causes, observations } = await diagnoseText(lines.flat().join('\n'))
  return { verdict, ...[...causes, ...observations][0] }
}

const denied = 'mkdir /data/loaves: permission denied'
const refused = 'dial tcp 10.96.3.4:5432: connect: connection refused'
const odd = 'the oven rejects sourdough'

describe('the decisive line', () => {
  test.each([
    ['an error comes before a later warning', [logged('ERROR', odd), logged('WARN', 'cannot read the timer')], odd],
    ['a warning comes before information', [logged('WARN', odd), logged('INFO', 'cannot read the timer')], odd],
    ['a reason comes before the exit', [logged('ERROR', odd), logged('FATAL', 'exiting with status 1')], odd],
    ['a reason comes before a summary', ['ERROR: [1] startup checks failed', '[1]: the oven is too low for sourdough'], 'too low'],
    ['a reason comes before a cut line', [logged('ERROR', odd), logged('ERROR', '')], odd],
    ['a whole error comes before its cut repetition', [logged('ERROR', odd), logged('ERROR', odd.slice(0, -6), 2)], odd],
    ['a crash comes before a warning', [logged('WARN', 'the timer has not rung'), 'panic: runtime error: invalid memory address'], 'panic'],
    ['an exception comes before its heading', [logged('FATAL', 'Program terminated unexpectedly'), `shop.OvenException: ${odd}`], odd],
    ['a list of hints is no error', [`cannot bake: ${odd}`, '    - The oven is not running'], odd],
    ['a reason comes before a timeout', [logged('ERROR', odd), logged('ERROR', 'cannot bake: context deadline exceeded')], odd],
    ['a known kind comes before an unknown error', [logged('ERROR', denied), logged('ERROR', odd)], denied],
    ['a fatal error comes before a later one', [logged('FATAL', odd), logged('ERROR', 'cannot flush the crumbs')], odd],
    ['the later of two equal errors counts', [logged('ERROR', 'the mixer rejects rye'), logged('ERROR', odd)], odd],
    ['a current error comes before a survived one', [logged('ERROR', denied), routine(20), logged('ERROR', odd, 9)], odd],
    ['an own error comes before lost telemetry', [logged('ERROR', odd), logged('ERROR', 'failed to export traces to the collector')], odd],
    [
      'the innermost exception counts, and no frame',
      [
        'java.lang.IllegalStateException: cannot create the baker',
        `Caused by: shop.OvenException: ${odd}`,
        'at shop.Error.fail(Error.java:3)',
      ],
      odd,
    ],
    [
      'a cause comes before the crash that it has led to',
      [
        'Exception in thread "main" shop.BakeException: cannot bake a loaf',
        '\tat shop.Baker.bake(Baker.java:3)',
        `Caused by: shop.OvenException: ${odd}`,
      ],
      odd,
    ],
    ['an exception needs only one word', ["KeyError: 'rye'", logged('ERROR', 'Worker failed to boot.')], 'rye'],
    ['a reason comes before a step that has failed', [logged('ERROR', odd), logged('ERROR', 'the baking step failed: 7')], odd],
    ['an attempt comes before giving up', [logged('WARN', refused), logged('FATAL', 'could not connect after 5 attempts')], refused],
    ['a warning comes before noise', [logged('WARN', odd), 'SLF4J: Failed to load class "org.slf4j.impl.StaticLoggerBinder".'], odd],
    ['a name in quotes is no error', ['the oven has no door', 'release "error" was upgraded'], 'no door'],
    [
      'an exit comes before the lines around it',
      [
        'Mar 01 10:00:00 one containerd[9]: the oven is cold',
        'Mar 01 10:00:00 one systemd[1]: containerd.service: Main process exited, code=exited, status=1/FAILURE',
        'Mar 01 10:00:00 one systemd[1]: Failed to start containerd container runtime.',
      ],
      'is cold',
    ],
    [
      "an error comes before the kubelet's summary",
      [`E0301 10:00:00.000000 9 kubelet_node_status.go:9] ${odd}`, 'E0301 10:00:01.000000 9 kubelet.go:2000] node "one" not found'],
      odd,
    ],
    ['a value of klog continues', ['E0301 10:00:00.000000 9 oven.go:9] "Baking failed" err=<', `\t${odd}`, ' >'], odd],
    ['a message in YAML continues', ['  message: cannot bake, because', `    ${odd}`, '  phase: Cold'], `because ${odd}`],
    [
      'the level that k0s adds hides nothing',
      [
        `time="2030-03-01 10:00:00" level=info msg="E0301 10:00:00.000000 9 oven.go:9] ${odd}" component=oven stream=stderr`,
        logged('WARN', 'cannot read the timer'),
      ],
      odd,
    ],
    ['an error continues after a colon', ['failed to bake:', 'failed to heat:', odd], `failed to heat: ${odd}`],
    ['settings and comments are no errors', [`cannot bake: ${odd}`, 'failureThreshold: 3', 'fail: true', '# this always fails here'], odd],
    ['the words of the person are no error', [`cannot bake: ${odd}`, 'I tried twice, but it still fails'], odd],
    ['a reason of Kubernetes is an error', ['name: oven', 'reason: OOMKilled'], 'OOMKilled'],
    ['a negation is better than nothing', ['mixing the dough', 'the oven has no door', 'mixing the dough'], 'no door'],
    ['a banner hides nothing', ['*'.repeat(70), '** The Bakery **', '*'.repeat(70), logged('ERROR', odd)], odd],
    ['indentation hides nothing', [`    ${logged('INFO', 'mixing')}`, `    ${logged('ERROR', odd)}`], odd],
    ['a terminal of 80 columns hides nothing', `Error from the bakery: ${'the dough has risen, '.repeat(7)}${odd}`.match(/.{1,80}/g), odd],
    ['the middle of a long line stays', [logged('ERROR', `${'flour '.repeat(60)}${odd}${' water'.repeat(60)}`)], odd],
    [
      "the kernel's routine lines displace nothing",
      [times(3, 'Mar 01 10:00:00 one kernel: usb 1-1: new device'), `Mar 01 10:00:01 one bakery[9]: level=error msg="${odd}"`],
      odd,
    ],
  ])('%s', async (_, lines, expected) => {
    expect(await firstOf(lines)).toMatchObject({ isDecisive: true, evidence: expect.arrayContaining([expect.stringContaining(expected)]) })
  })

  test.each([
    ['the frame of k9s', '│ Error: running with swap on   │'],
    ['a journal without times', 'kubelet[9]: Error: running with swap on'],
    ['the file name of grep', 'logs/syslog: Mar  1 10:00:00 one kubelet[9]: Error: running with swap on'],
    [
      'the JSON of Ansible, even if it is cut',
      'fatal: [one]: FAILED! => {"rc": 1, "stderr": "starting\\nError: running with swap on\\nUsa',
    ],
  ])('loses %s', async (_, line) => {
    expect(await firstOf([line])).toMatchObject({ evidence: expect.arrayContaining(['log: Error: running with swap on']) })
  })

  test('gets the kind of an exception that wraps it', async () => {
    const trace = [`shop.BakeException: ${refused}`, '\tat shop.Baker.bake(Baker.java:3)', `Caused by: shop.OvenException: ${odd}`]

    expect((await firstOf(trace)).cause).toContain('10.96.3.4:5432')
  })

  test.each([
    [
      'noise',
      times(30, 'E0301 10:00:00.000000 9 proxier.go:9] Failed to read file /lib/modules/6.1/modules.builtin: no such file or directory'),
    ],
    [
      'one error before routine work',
      ['E0301 10:00:00.000000 9 kubelet.go:2000] node "one" not found', 'I0301 10:00:01.000000 9 kubelet.go:2001] baked a loaf'],
    ],
    ['an error before output without levels', [logged('ERROR', refused), [10, 20, 30].map((second) => logged('', 'baked a loaf', second))]],
  ])('is no failure if it is %s', async (_, lines) => {
    expect(await firstOf(lines)).toMatchObject({ verdict: 'inconclusive', isDecisive: true })
  })

  test('that the doctor cannot explain says so', async () => {
    expect(await firstOf([logged('ERROR', odd)])).toMatchObject({ advice: expect.stringContaining('cannot explain'), commands: [] })
  })
})

describe('the verdict', () => {
  test.each([
    ['a fatal error', [routine(3, 0), logged('FATAL', odd)]],
    ['a fatal error before a shutdown', [logged('FATAL', odd), routine(15)]],
    ['an exception of the main thread', [`Exception in thread "main" shop.OvenException: ${odd}`]],
    ['a failed start as the last entry', [routine(3, 0), logged('ERROR', `Failed to initialize the bakery: ${odd}`)]],
    ['a lasting error in an excerpt', [routine(49, 0), logged('ERROR', denied, 9)]],
    ['a required number of memory maps', ['[1]: max virtual memory areas vm.max_map_count [65530] is too low']],
    ['a lasting error before a shutdown', [logged('ERROR', denied), logged('INFO', 'shutting down')]],
    ['a passing error that fills the end of a log', [routine(60, 0), times(10, logged('ERROR', refused, 9))]],
  ])('%s is a failure', async (_, lines) => {
    expect((await firstOf(lines)).verdict).toBe('unhealthy')
  })

  test.each([
    ['a passing error in a few lines', [routine(8, 0), logged('ERROR', refused), logged('ERROR', refused, 4)]],
    ['a passing error alone', [logged('ERROR', refused)]],
    ['advice about memory maps', ['vm.max_map_count is too low']],
    ['a device that may be optional', [logged('ERROR', 'open /dev/oven: permission denied')]],
    ['a missing file that may be optional', [logged('ERROR', 'open /srv/bakery/extras.json: no such file or directory')]],
  ])('%s shows no failure', async (_, lines) => {
    expect((await firstOf(lines)).verdict).toBe('inconclusive')
  })

  test.each([
    ['an unknown error, however often', times(60, logged('ERROR', odd))],
    ['a fatal error before many routine lines', [logged('FATAL', odd), routine(16)]],
    ['a fatal error a minute before a routine line', [logged('FATAL', odd), routine(1, 62)]],
    ['a fatal error before a start', [logged('FATAL', odd), logged('INFO', 'listening on port 80')]],
    ["the end of a database's session", ['2030-03-01 10:00:00.000 UTC [57] FATAL:  password authentication failed for user "miller"']],
    ["the failed start of another program's container", [logged('ERROR', `Failed to start container: ${odd}`)]],
    ['a failed start of one part', [logged('ERROR', `Failed to start the timer: ${odd}`), routine(1)]],
    ['a lasting error before routine work', [logged('ERROR', denied), routine(1)]],
    ['a lasting error that is only a warning', [logged('WARN', denied)]],
    ['one lasting error in a long log', [routine(50, 0), logged('ERROR', denied, 9)]],
    ['one passing error in a longer text', [routine(9, 0), logged('ERROR', refused), logged('ERROR', refused, 4)]],
    ['one failed attempt after a start', [routine(2, 0), logged('ERROR', refused), logged('ERROR', refused, 3)]],
    ['an event that cannot be recorded', [logged('ERROR', 'events is forbidden: User "a" cannot create resource "events"')]],
    ['a few passing errors at the end of a log', [routine(60, 0), times(9, logged('ERROR', refused, 9))]],
  ])('%s is shown, but inconclusive', async (_, lines) => {
    expect(await firstOf(lines)).toMatchObject({ verdict: 'inconclusive', isDecisive: true, isObservation: true })
  })
})

describe('the writer of a line', () => {
  test("an application's server on port 8080 is not the API server", async () => {
    const { cause } = await firstOf([logged('ERROR', 'dial tcp 10.96.3.4:8080: connect: connection refused')])

    expect(cause).toMatch(/10\.96\.3\.4:8080/)
    expect(cause).not.toMatch(/API server/)
  })

  test('a service of the host gets no advice about a pod', async () => {
    expect((await firstOf([logged('ERROR', denied)])).advice).toMatch(/fsGroup/)
    expect((await firstOf([`Mar 01 10:00:01 one bakery[9]: level=error msg="${denied}"`])).advice).not.toMatch(/fsGroup/)
  })
})
