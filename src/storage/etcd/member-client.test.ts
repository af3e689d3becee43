import { expect, it, onTestFinished } from 'vitest'
import { type Method, serveGrpc } from '../../base/node/grpc/server.js'
import { realClock } from '../../base/real-clock.js'
import { MemberClient, type MemberAlarm } from './member-client.js'
import * as rpc from './rpc.js'

/** Returns the alarms of a member with this status. Its Alarm call lists CORRUPT for member 9, unless it fails. */
async function alarmsOf(error: string, { leader = '7', callFails = false } = {}): Promise<readonly MemberAlarm[]> {
  const methods = new Map<string, Method>([
    [rpc.methods.status, { unary: async () => rpc.statusResponse.encode({ leader, errors: [Buffer.from(error)] }) }],
  ])
  if (!callFails) methods.set(rpc.methods.alarm, { unary: async () => rpc.alarmResponse.encode({ alarms: [{ memberId: '9', alarm: 2 }] }) })
  const server = await serveGrpc(methods, { host: '127.0.0.1', port: 0 })
  const client = new MemberClient({ url: `http://127.0.0.1:${server.port}`, clock: realClock() })
  onTestFinished(async () => {
    client.close()
    await server.close()
  })
  return (await client.status()).alarms
}

it('takes alarms from the Alarm call, whatever the status errors look like', async () => {
  expect(await alarmsOf('an unknown format')).toEqual([{ memberId: '9', alarm: 'CORRUPT' }])
})

it.each([{ leader: '0' }, { callFails: true }])('falls back to the status errors, with any whitespace, for %j', async (member) => {
  expect(await alarmsOf('memberID:7  alarm:NOSPACE', member)).toEqual([{ memberId: '7', alarm: 'NOSPACE' }])
})
