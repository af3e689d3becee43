import { describe, expect, it } from 'vitest'
import { kindCodec } from '../scheme.js'
import { invalidBase64Offset, conversionErrorMessage, type GoForm, timeError } from './go-errors.js'

const pod = kindCodec({ group: '', version: 'v1', kind: 'Pod' })

describe("Go's error for a value of the wrong type", () => {
  const decodeError = (value: object) => {
    try {
      pod?.decode(value as never)
    } catch (error) {
      return (error as Error).message
    }
    return undefined
  }
  const container = (member: object) => ({ spec: { containers: [{ name: 'c', ...member }] } })

  it.each([
    [container({ image: 5 }), 'number into Go struct field Container.spec.containers.image of type string'],
    [container({ command: 'run' }), 'string into Go struct field Container.spec.containers.command of type []string'],
    [
      container({ ports: [{ containerPort: 2 ** 31 }] }),
      'number 2147483648 into Go struct field ContainerPort.spec.containers.ports.containerPort of type int32',
    ],
    [{ metadata: { labels: { tier: true } } }, 'bool into Go struct field ObjectMeta.metadata.labels of type string'],
    [{ metadata: { labels: [] } }, 'array into Go struct field ObjectMeta.metadata.labels of type map[string]string'],
    [
      { metadata: { creationTimestamp: '2020-01-01t00:00:00z' } },
      'parsing time "2020-01-01t00:00:00z" as "2006-01-02T15:04:05Z07:00": cannot parse "t00:00:00z" as "T"',
    ],
    [{ spec: [] }, 'array into Go struct field Pod.spec of type v1.PodSpec'],
    [
      { spec: { volumes: [{ name: 'v', emptyDir: 'x' }] } },
      'string into Go struct field Volume.spec.volumes.VolumeSource.emptyDir of type v1.EmptyDirVolumeSource',
    ],
  ])('names the innermost struct and the field path: %j', (value, message) => {
    expect(decodeError(value)).toBe(message.startsWith('parsing') ? message : `json: cannot unmarshal ${message}`)
  })
})

it('names Go kinds if the object was converted rather than parsed', () => {
  const pairs: readonly (readonly [value: unknown, wanted: string, form: GoForm, said: string])[] = [
    ['x', 'map[string]string', 'map', 'cannot restore map from string'],
    [{}, '[]string', 'slice', 'cannot restore slice from map'],
    [[], 'v1.PodSpec', 'struct', 'cannot restore struct from: slice'],
    [5, 'string', 'scalar', 'cannot convert int64 to string'],
    [1.5, 'int32', 'scalar', 'cannot convert float64 to int32'],
    ['x', 'int32', 'scalar', 'unrecognized type: int32'],
    [1.5, 'string', 'scalar', 'unrecognized type: string'],
  ]
  for (const [value, wanted, form, said] of pairs) expect(conversionErrorMessage(value, wanted, form)).toBe(said)
})

it('finds the character that is not base64', () => {
  expect(['', 'YQ==', 'YWI=', 'YWJj', 'YW\nJj'].map(invalidBase64Offset)).toEqual([undefined, undefined, undefined, undefined, undefined])
  expect(['!!', 'YQ', 'YQ=', 'YQ==x', 'YW-j'].map(invalidBase64Offset)).toEqual([0, 0, 3, 4, 2])
})

it('says which part of a time is missing or out of range', () => {
  expect(timeError('yesterday')).toBe('parsing time "yesterday" as "2006-01-02T15:04:05Z07:00": cannot parse "yesterday" as "2006"')
  expect(timeError('2020-13-01T00:00:00Z')).toBe('parsing time "2020-13-01T00:00:00Z": month out of range')
  expect(timeError('2020-01-01')).toBe('parsing time "2020-01-01" as "2006-01-02T15:04:05Z07:00": cannot parse "" as "T"')
})
