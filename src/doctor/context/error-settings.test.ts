import { expect, test } from 'vitest'
import { settingIn } from './error-settings.js'

const container = {
  name: 'main',
  args: ['--region=eu-wst'],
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
const configMaps = [
  { metadata: { namespace: 'shop', name: 'files' }, data: { 'app.conf': 'workers 4\nupstream api:8081\n' } },
  { metadata: { namespace: 'shop', name: 'unused' }, data: { PAGE_SIZE: '10' } },
]
const scene = { pod: { metadata: {}, spec: { containers: [container], volumes } }, container, configMaps }

test.each([
  ['bad directive in /etc/app/app.conf:2', 'The file /etc/app/app.conf in the error is key app.conf of ConfigMap shop/files.'],
  ['Datei /etc/app/main.conf fehlt', 'is in volume config, which has key app.conf of ConfigMap shop/files.'],
  ['cannot open /var/lib/shop/db', 'No volume provides /var/lib/shop/db, but volume data has the mountPath /var/lib/shpo.'],
  ['cannot open /opt/settings/app.conf', 'but volume config has the mountPath /etc/app.'],
  ['API_TOKEN is too short', 'The variable API_TOKEN in the error comes from key token of Secret login.'],
  ['please set QUEUE_NAME', 'The pod sets no variable QUEUE_NAME, but it sets QUEUE_NAEM in env[QUEUE_NAEM] of container main.'],
  ['fatal: DB_USER is not set', 'but it sets db-user'],
  ['please set PAGE_SIZE', 'does not use key PAGE_SIZE of ConfigMap shop/unused.'],
  ['no answer from cache:6380', 'The value cache:6380 in the error comes from env[CACHE_URL] of container main.'],
  ['no such region: eu-wst', 'The value eu-wst in the error comes from the args of container main.'],
  ['connect to api:8081 failed', 'The value api:8081 in the error is on line 2 in key app.conf of ConfigMap shop/files.'],
])('%s', (line, expected) => {
  expect(settingIn(scene, line)).toContain(expected)
})

test.each(['error: out of luck', 'cannot open /usr/share/zoneinfo', 'failed to load preorders'])(
  'no setting is blamed for "%s"',
  (line) => {
    expect(settingIn(scene, line)).toBeUndefined()
  },
)
