import { expect, test } from 'vitest'
import { settingsOf } from '../../dependencies/settings.js'
import { clauseText } from '../findings/clause.js'
import { settingIn } from './error-settings.js'

const container = {
  name: 'main',
  env: [
    { name: 'CACHE_URL', value: 'redis://:hunter2@cache:6380/0' },
    { name: 'LOG_LEVEL', value: 'error' },
    { name: 'API_TOKEN', valueFrom: { secretKeyRef: { name: 'login', key: 'token' } } },
    { name: 'QUEUE_NAEM', value: 'orders' },
    { name: 'db-user', value: 'shop' },
  ],
  volumeMounts: [
    { name: 'config', mountPath: '/etc/app' },
    { name: 'data', mountPath: '/var/lib/shpo' },
  ],
}
const volumes = [{ name: 'config', configMap: { name: 'files' } }, { name: 'data' }]
const store = (kind, name, data) => ({ kind, namespace: 'shop', name, data, isUsed: true })
const stores = [store('ConfigMap', 'files', { 'app.conf': 'workers 4\nupstream api:8081' }), store('Secret', 'login', { token: undefined })]
const settingsWith = (fields, own = volumes) => {
  const main = { name: 'main', ...fields }
  return settingsOf({ metadata: {}, spec: { containers: [main], volumes: own } }, main, stores)
}
const settings = settingsWith(container)

test.each([
  ['bad directive in /etc/app/app.conf:2', 'the error is about line 2 in key app.conf of ConfigMap shop/files'],
  ['cannot open /var/lib/shop/db', 'it needs /var/lib/shop/db, but volume data has the mountPath /var/lib/shpo'],
  ['cannot open /opt/settings/app.conf', 'but volume config has the mountPath /etc/app'],
  ['401 Unauthorized', 'it logs in with env[API_TOKEN] from key token of Secret shop/login'],
  ['please set QUEUE_NAME', 'it has no variable QUEUE_NAME, but it sets env[QUEUE_NAEM]'],
  ['fatal: DB_USER is not set', 'but it sets env[db-user]'],
  ['no answer from cache:6380', 'the error quotes env[CACHE_URL]'],
  ['no driver for "redis"', 'the error quotes env[CACHE_URL]'],
  ['{"msg":"unknown directive","name":"upstream"}', 'the error quotes line 2 in key app.conf'],
  ['connect to api:8081 failed', 'the error quotes line 2 in key app.conf of ConfigMap shop/files'],
])('%s', (line, expected) => {
  expect(clauseText(settingIn(settings, [line]))).toContain(expected)
})

test.each([
  'error: out of luck',
  'cannot open /usr/share/zoneinfo',
  'failed to load preorders',
  '{"level":"error","msg":"out of luck","controller":"redis"}',
  '{"level":"error","msg":"out of luck","workers":1}',
])('no setting is blamed for "%s"', (line) => {
  expect(clauseText(settingIn(settings, [line]))).toBeUndefined()
})

test('a value that the error quotes is not repeated', () => {
  expect(clauseText(settingIn(settings, ['cannot use "redis://:hunter2@cache:6380/0"']))).toBe('the error quotes env[CACHE_URL]')
})

const withVariables = (variables) => settingsWith({ env: Object.entries(variables).map(([name, value]) => ({ name, value })) })

test('a rejected login is traced to the settings of the server that it names', () => {
  const client = withVariables({ DB_NAME: 'shpo', DB_USER: 'shpo', MAIL_PASSWORD: 'x' })
  expect(clauseText(settingIn(client, ['db: authentication failed']))).toBe('it logs in with env[DB_USER]')
})

test('a rejected login points to a password in a variable or a file', () => {
  const errors = ['db: authentication failed']
  expect(clauseText(settingIn(withVariables({ MAX_USERS: '5', DB_PASSWORD: 'x' }), errors))).toBe('it logs in with env[DB_PASSWORD]')
  const fields = { env: [{ name: 'DB_USER', value: 'shop' }], volumeMounts: [{ name: 'login', mountPath: '/run/db' }] }
  const mounted = settingsWith(fields, [{ name: 'login', secret: { secretName: 'login' } }])
  expect(clauseText(settingIn(mounted, errors))).toBe('it logs in with env[DB_USER] and key token of Secret shop/login')
})
