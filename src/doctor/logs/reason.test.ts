import { expect, test } from 'vitest'
import { reasonOf } from './reason.js'

const reason = 'dial tcp 10.0.0.7:5432: connect: connection refused'
const id = '7f3a'.repeat(16)

test.each([
  ['klog', `E0301 10:00:00.123456       1 run.go:72] ${reason}`],
  ['structured klog', `E0301 10:00:00.123456 1 run.go:72] "command failed" err="failed to start: ${reason}" logger="main"`],
  ['the journal', `Mar 01 10:00:00 node-1 kubelet[812]: E0301 10:00:00.123456 812 run.go:72] ${reason}`],
  ['the CRI', `2030-03-01T10:00:00.123456789Z stderr F ${reason}`],
  ['logfmt', `time="2030-03-01T10:00:00Z" level=error msg="failed to sync" error="${reason}" attempt=3`],
  ['JSON', JSON.stringify({ level: 'error', ts: 1, msg: 'Reconciler error', error: reason, stack: 'x'.repeat(3000) })],
  ['a nested error', JSON.stringify({ level: 50, err: { message: reason } })],
  ["Docker's JSON", JSON.stringify({ log: `ERROR: ${reason}\n`, stream: 'stderr' })],
  ['a time and a level', `2030/03/01 10:00:00 [error] ${reason}`],
  ['a date in words', `[Fri Mar  1 10:00:00 UTC 2030] FATAL ${reason}`],
  ['colors', `\u001b[31mERROR\u001b[0m ${reason}`],
  ['a source location', `example.com/shop/list.go:160: ${reason}`],
  ['a combined event', `(combined from similar events): ${reason}`],
  ["Go's wrappers", `Error syncing orders: failed to open the store: creating pool: could not ping: ${reason}`],
  ['gRPC', `rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: ${reason}"`],
  ['a request to the same address', `Get "https://10.0.0.7:5432/orders?limit=1": ${reason}`],
  ['a request ID', `${reason}, RequestID: 0b5c1f0e-8a55-4c0f-9d3e-2f6a7b8c9d0e`],
  ["a vendor's request ID", `${reason}. Cloud request id: ${id}/${id}`],
])('drops %s', (_, message) => {
  expect(reasonOf(message)).toBe(reason)
})

test.each([
  ['failed to sync: failed to reach db:5432: connection refused', 'failed to reach db:5432: connection refused'],
  ['failed to sync: failed to list orders: context deadline exceeded', 'failed to list orders: context deadline exceeded'],
  ['failed to start: failed to load "shop.yaml": error parsing it: line 3: no key', 'failed to load "shop.yaml": line 3: no key'],
  ['failed to start: cannot open the file: /etc/shop.yaml', 'cannot open the file: /etc/shop.yaml'],
  ['failed to call: Post "https://hook.shop.svc/a": unexpected EOF', 'Post "https://hook.shop.svc/a": unexpected EOF'],
  [`Post "https://hook.shop.svc/a": ${reason}`, `Post "https://hook.shop.svc/a": ${reason}`],
  [
    `request "${id}" failed: the limit of 50 addresses for this account is reached`,
    'the limit of 50 addresses for this account is reached',
  ],
  ['"Failed to read" err="permission denied" path="/etc/shop" attempt=2', 'Failed to read (/etc/shop): permission denied'],
  ['"Failed to read" err="open /etc/shop: permission denied" path="/etc/shop"', 'open /etc/shop: permission denied'],
  ['Caused by: java.net.ConnectException: Connection refused', 'ConnectException: Connection refused'],
])('keeps the subject in %s', (message, expected) => {
  expect(reasonOf(message)).toBe(expected)
})

test.each([
  '0/3 nodes are available: 3 Insufficient cpu',
  'missing required settings: the host db.shop.svc and its port',
  'running with swap is not supported: turn off /dev/sda2 and start again',
  'the quota is used up. Failed to add: disk /dev/sdb of the first node',
  'unknown key "failed to a: b" in /etc/shop/app.yaml',
  '"orders" is not a valid name',
  'ERROR 1045 (28000): Access denied',
  'invalid request: orders-and-payments',
  '{"level":"error","code":7}',
  'ERROR:',
  '',
])('keeps all of %j', (message) => {
  expect(reasonOf(message)).toBe(message)
})

test('bounds the work on a line that holds a whole document', () => {
  for (const unit of ['"', 'a', 'a=', ': ', 'failed to a: ', '\\"', ' ']) expect(reasonOf(unit.repeat(200_000)).length).toBeLessThan(2_000)
})
