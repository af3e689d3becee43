import { describe, expect, test } from 'vitest'
import { readingOf } from './reading.js'

const klog = (level, text) => `${level}0301 00:00:00.000000 9 a.go:1] ${text}`
const [error, info] = ['E', 'I'].map((level) => (text) => klog(level, text))
const routine = (count) => Array.from({ length: count }, () => info('synced a pod'))
const times = (count, line) => Array.from({ length: count }, () => line)

/** Each line follows the one before by `stepMs`. */
function read(lines, { stepMs = 1_000, ...stream } = {}) {
  const timed = lines.flat().map((text, at) => ({ ms: 1 + at * stepMs, text }))
  const reading = readingOf({ source: 'input', isNamed: true, lines: timed, ...stream }, undefined)
  return reading && { ...reading, id: reading.match?.id ?? reading.kind?.id, text: reading.line.text }
}

const kubelet = { writer: 'kubelet' }
const apiRefuses = 'Get "https://10.0.0.1:6443/api/v1/pods": dial tcp 10.0.0.1:6443: connect: connection refused'
const serviceRefuses = 'Get "https://10.96.0.1:443/api/v1/pods": dial tcp 10.96.0.1:443: connect: connection refused'
const refused = 'dial tcp 10.96.3.4:5432: connect: connection refused'
const denied = 'mkdir /data/loaves: permission denied'
const diskFull = 'write /data/loaves: no space left on device'
const swap = '"command failed" err="failed to run Kubelet: running with swap on is not supported"'
const odd = 'the oven rejects sourdough'
const exited = 'bakery.service: Main process exited, code=exited, status=1/FAILURE'

describe('the explanation', () => {
  test.each([
    ["a component gets its table's row", [error(apiRefuses)], kubelet, 'apiServerRefuses'],
    ['a line of klog is evidence for that row', [error('dial tcp 10.0.0.1:6443: connect: connection refused')], {}, 'apiServerRefuses'],
    ['a request to the API is evidence too', [`ERROR ${apiRefuses}`], {}, 'apiServerRefuses'],
    ['a port alone is none', ['ERROR dial tcp 10.0.0.1:8080: connect: connection refused'], {}, 'connection-refused'],
    ["a component's own words need no other evidence", ['Error: running with swap on is not supported'], {}, 'swap'],
    ["a component gets the advice for a host's disk", [error(diskFull)], kubelet, 'diskFull'],
    ['a service of the host gets it too', [error(diskFull)], { writer: 'application', program: 'bakery' }, 'diskFull'],
    ['a container does not', [error(diskFull)], { writer: 'application' }, 'disk-full'],
    ['a kind replaces an effect that any program logs', [error(refused)], kubelet, 'connection-refused'],
    ['a known cause stays, whatever follows', [error(diskFull), klog('F', odd)], kubelet, 'diskFull'],
    ['a crash replaces an effect', [error(apiRefuses), `log: exiting because of error: ${denied}`], kubelet, 'file-permission'],
    ['a lasting error replaces an effect', [error(apiRefuses), error(denied)], kubelet, 'file-permission'],
    ['a passing error does not', [error(apiRefuses), error('lookup oven: no such host')], kubelet, 'apiServerRefuses'],
    ['an unknown error does not', [error(apiRefuses), error(odd)], kubelet, 'apiServerRefuses'],
    ['an error that proves nothing does not', [routine(9), times(3, error(apiRefuses)), error(denied)], kubelet, 'apiServerRefuses'],
    ['a past cause comes before another past error', [error(swap), error(odd), routine(70)], kubelet, 'swap'],
    ['a current error comes before a past cause', [error(swap), routine(70), error(denied)], kubelet, 'file-permission'],
  ])('%s', (_, lines, stream, id) => {
    expect(read(lines, stream).id).toBe(id)
  })

  test('a cause outweighs an effect, which outweighs an unknown error and a past cause', () => {
    const weights = [[error(swap)], [error(apiRefuses)], [error(odd)], [error(swap), routine(70)]].map((each) => read(each, kubelet).weight)

    expect(weights).toEqual([...new Set(weights)].toSorted((a, b) => b - a))
  })

  test('a specific kind makes its line decisive, and a general class does not', () => {
    expect(read([error(denied), error(odd)]).text).toContain(denied)
    expect(read([error('cannot bake: the loaves "rye" not found'), error(odd)]).text).toContain(odd)
  })

  test.each([
    [10, 'baked without error, but the crust is wrong'],
    [11, undefined],
  ])('among %i lines, routine words of an error give %s', (count, expected) => {
    const lines = [routine(count - 1), info('baked without error, but the crust is wrong')]

    expect(read(lines)?.text.split('] ')[1]).toBe(expected)
  })
})

describe('the course', () => {
  const slow = '{"level":"warn","caller":"etcdserver/util.go:1","msg":"apply request took too long"}'
  const events = 'events is forbidden: User "system:node:one" cannot create resource "events" in API group "" in the namespace "a"'

  test.each([
    ["a component's effect", [routine(12), times(3, error(apiRefuses))], kubelet, 'failing'],
    ['the same effect of an unknown writer', [routine(12), times(5, error(apiRefuses))], {}, 'logged'],
    ['the same in a short excerpt', [times(5, error(apiRefuses))], {}, 'logged'],
    ["an unknown writer's cause in a longer excerpt", [routine(12), error('running with swap on is not supported')], {}, 'failing'],
    ['one attempt of a component on a host', [routine(2), error(apiRefuses)], kubelet, 'failing'],
    ["an add-on's first attempt", [routine(2), times(3, error(serviceRefuses))], { writer: 'coredns', stepMs: 1 }, 'logged'],
    ["an unknown writer's first attempt", [routine(2), times(3, error(serviceRefuses))], { stepMs: 1 }, 'logged'],
    ["an add-on's later attempts", [routine(2), times(3, error(serviceRefuses))], { writer: 'coredns', stepMs: 2_000 }, 'failing'],
    ["an add-on's known cause after its start", [routine(2), error(diskFull)], { writer: 'coredns', stepMs: 1 }, 'failing'],
    ['known warnings', times(30, slow), { writer: 'etcd' }, 'logged'],
    ['events that cannot be recorded', times(3, error(events)), kubelet, 'logged'],
    ['other denials next to those', [error(events), error(events.replaceAll('events', 'pods'))], kubelet, 'failing'],
    ["a component's error of a known kind", [routine(9), error(denied)], kubelet, 'failing'],
    ['the same in a longer log, however often', times(30, error(denied)), kubelet, 'logged'],
    ['a general class', [error('configmaps "rye" already exists')], {}, 'logged'],
    ['different errors do not add up', [routine(50), times(9, error(odd)), error(denied)], {}, 'logged'],
    ["systemd's report of an exit", [routine(3), error(odd), exited], { writer: 'application', program: 'bakery' }, 'exited'],
    ['an error next to a crashing pod', [error(odd)], { isNextToCrash: true }, 'failing'],
    ['a known warning next to one', [klog('W', refused)], { isNextToCrash: true }, 'failing'],
    ['an unknown warning next to one', [routine(1), klog('W', odd), routine(1)], { isNextToCrash: true }, 'logged'],
    ['a past error next to one', [error(odd), routine(20)], { isNextToCrash: true }, 'past'],
  ])('of %s', (_, lines, stream, course) => {
    expect(read(lines, stream).course).toBe(course)
  })

  test.each([
    ['its own line', [klog('F', odd)], true],
    ['another line', [error(odd), klog('F', 'exiting with status 1')], false],
    ['a kind', [klog('F', denied)], false],
  ])('a crash that %s explains is certain: %s', (_, lines, isCertain) => {
    expect(read(lines)).toMatchObject({ course: 'exited', isCertain })
  })

  test('the last words of a service need no word of an error', () => {
    expect(read(['the moon is full', exited], kubelet)).toMatchObject({ course: 'exited', text: 'the moon is full', isCertain: false })
  })
})
