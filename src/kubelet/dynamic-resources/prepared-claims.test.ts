import { expect, it } from 'vitest'
import { claimsText, driversToCall, type PreparedClaim, readClaims, skippedByDriver } from './prepared-claims.js'

const [prepare, unprepare] = ['NodePrepareResources', 'NodeUnprepareResources'] as const

it.each([
  [[undefined], [prepare, unprepare]],
  [[['*']], []],
  [[['*'], [unprepare]], [prepare]],
  [
    [['*'], undefined],
    [prepare, unprepare],
  ],
])('a driver whose devices skip %j gets the calls %j, also after a restart', (devices, calls) => {
  const results = devices.map((skipNodeOperations) => ({ driver: 'gpu', pool: 'p', device: 'd', request: 'r', skipNodeOperations }))
  const claim: PreparedClaim = {
    uid: 'u',
    name: 'c',
    namespace: 'n',
    pods: new Set(),
    drivers: new Map([['gpu', []]]),
    skipped: skippedByDriver(results),
    isPrepared: false,
  }
  const restored = readClaims(
    claimsText([claim], () => 0),
    () => 0,
  )
  for (const each of [claim, ...restored])
    expect([prepare, unprepare].filter((operation) => driversToCall(each, operation).length > 0)).toEqual(calls)
})
