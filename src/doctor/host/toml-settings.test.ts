import { expect, test } from 'vitest'
import { tomlSettings } from './toml-settings.js'

const config = `disabled_plugins = [
  # "btrfs",
  'cri',
]
[debug]
  address = "/run/debug.sock"
[grpc]
  address = "/run/other.sock"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
  SystemdCgroup = false # SystemdCgroup = true
`

test.each([
  ['no mistake', config],
  ['an unquoted value', `root = redacted-8\n${config}`],
  ['an unclosed string and CRLF line ends', `root = "/var\n${config}`.replaceAll('\n', '\r\n')],
  ['an unclosed array', config.replace(']\n', '')],
  ['an invalid table header', config.replace('options]', 'options')],
  ['a repeated table', `${config}[grpc]\n`],
])('reads the settings of a file with %s', (_, text) => {
  const settings = tomlSettings(text)
  expect(settings('disabled_plugins')).toEqual([['cri']])
  expect(settings('address', 'grpc')).toEqual(['/run/other.sock'])
  expect(settings('SystemdCgroup')).toEqual([false])
  expect(settings('root')).toEqual([])
})
