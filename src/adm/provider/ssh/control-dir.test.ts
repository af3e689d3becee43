import { describe, expect, it } from 'vitest'
import { makeControlDir } from './control-dir.js'
import { sshFlags } from './remote.js'

const controlDirOn = (platform: NodeJS.Platform, tempDir: string) =>
  makeControlDir({ platform, tempDir, makeTempDir: (prefix) => `${prefix}abcdef` })
const controlOptions = (controlDir: string | undefined) => sshFlags({}, controlDir).filter((flag) => flag.startsWith('Control'))

describe('sharing SSH connections', () => {
  it('uses /tmp on macOS, whose temporary directory is too long for a socket', () => {
    const controlDir = controlDirOn('darwin', '/var/folders/zz/zyxvpxvq6csfxvn_n0000000000000/T')
    expect(controlOptions(controlDir)).toEqual(['ControlMaster=auto', 'ControlPath=/tmp/qssh-abcdef/%C', 'ControlPersist=60'])
  })

  it("uses the temporary directory as long as ssh's temporary socket name fits in 104 bytes", () => {
    const longest = '/'.padEnd(33, 'a')
    expect(controlDirOn('darwin', longest)).toBe(`${longest}/qssh-abcdef`)
    expect(`${longest}/qssh-abcdef/${'c'.repeat(40)}.${'r'.repeat(16)}\0`).toHaveLength(104)
    expect(controlDirOn('darwin', `${longest}a`)).toBe('/tmp/qssh-abcdef')
  })

  it.each(['/my tmp', '/100%', '/"tmp"'])('avoids %s, which ssh would not read literally', (tempDir) => {
    expect(controlDirOn('linux', tempDir)).toBe('/tmp/qssh-abcdef')
  })

  it('is off on Windows', () => {
    expect(controlOptions(controlDirOn('win32', 'C:\\Temp'))).toEqual(['ControlMaster=no', 'ControlPath=none'])
  })

  it('is off if no directory can be created', () => {
    const makeTempDir = () => {
      throw new Error('EROFS')
    }
    expect(makeControlDir({ platform: 'linux', tempDir: '/var/tmp', makeTempDir })).toBeUndefined()
  })

  it('can be turned off in the hosts file', () => {
    const flags = sshFlags({ options: { ControlPath: 'none' } }, '/tmp/qssh-abcdef')
    expect(flags.filter((flag) => flag.startsWith('ControlPath'))).toEqual(['ControlPath=none'])
  })
})
