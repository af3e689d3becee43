import { describe, expect, it } from 'vitest'
import type { OwnerReference } from '../../api/types/meta-v1.js'
import { classify, decideCollection } from './references.js'

const a: OwnerReference = { apiVersion: 'v1', kind: 'ConfigMap', name: 'a', uid: 'a' }
const b: OwnerReference = { ...a, name: 'b', uid: 'b' }
const object = { metadata: { name: 'x' } }
const none = { count: 0, isDeletingDependents: false }
const classified = (more: object) => ({ solid: [], dangling: [], waiting: [], ...more })

describe('owners', () => {
  it('are classified as solid, dangling or waiting', async () => {
    const going = { metadata: { deletionTimestamp: 'now', finalizers: ['foregroundDeletion'] } }
    const owners: Record<string, typeof going | typeof object | undefined> = { a: object, b: undefined, c: going }
    const c = { ...a, name: 'c', uid: 'c' }
    const result = await classify([a, b, c], ({ uid }) => owners[uid] as typeof object | undefined)
    expect(result).toEqual({ solid: [a], dangling: [b], waiting: [c] })
  })
})

describe('the collection decision', () => {
  it('keeps an object with a solid owner, which loses its other references', () => {
    expect(decideCollection(object, classified({ solid: [a] }), none)).toEqual({ do: 'nothing' })
    expect(decideCollection(object, classified({ solid: [a], dangling: [b] }), none)).toEqual({ do: 'disown', keep: [a] })
    expect(decideCollection(object, classified({ solid: [a], waiting: [b] }), none)).toEqual({ do: 'disown', keep: [a] })
  })

  it('deletes other objects in the background, unless a finalizer selects another policy', () => {
    const gone = classified({ dangling: [a] })
    expect(decideCollection(object, gone, none)).toMatchObject({ do: 'delete', policy: 'Background' })
    expect(decideCollection({ metadata: { finalizers: ['orphan'] } }, gone, none)).toMatchObject({ policy: 'Orphan' })
    expect(decideCollection({ metadata: { finalizers: ['foregroundDeletion'] } }, gone, none)).toMatchObject({ policy: 'Foreground' })
  })

  it('uses foreground deletion if an owner waits and the object has dependents, and breaks cycles', () => {
    const waiting = classified({ waiting: [a] })
    expect(decideCollection(object, waiting, none)).toMatchObject({ policy: 'Background', unblock: false })
    expect(decideCollection(object, waiting, { count: 2, isDeletingDependents: false })).toMatchObject({
      policy: 'Foreground',
      unblock: false,
    })
    expect(decideCollection(object, waiting, { count: 2, isDeletingDependents: true })).toMatchObject({
      policy: 'Foreground',
      unblock: true,
    })
  })
})
