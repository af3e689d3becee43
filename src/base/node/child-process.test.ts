import { describe, expect, it } from 'vitest'
import { withProgramLookup } from './child-process.js'

/** Returns a function that reports the call which Node.js would receive on a Windows host with these files. */
function onWindows(files: readonly string[], variables: NodeJS.ProcessEnv = {}): (...call: unknown[]) => unknown[] {
  const env = { Path: 'C:\\a;"C:\\b;c"', SYSTEMROOT: 'D:\\Win', ...variables }
  return withProgramLookup((...call: unknown[]) => call, { os: 'win32', env, isExecutable: (path) => files.includes(path) })
}

describe('starting a program on Windows', () => {
  it.each([
    ['tool', ['C:\\a\\tool', 'C:\\b;c\\tool.exe'], 'C:\\b;c\\tool.exe'],
    ['tool', ['C:\\b;c\\tool.com', 'C:\\a\\tool.exe'], 'C:\\a\\tool.exe'],
    ['tool.exe', ['C:\\a\\tool.exe'], 'C:\\a\\tool.exe'],
    ['tool-1.2', ['C:\\a\\tool-1.2.exe'], 'C:\\a\\tool-1.2.exe'],
    ['./tool', ['C:\\a\\tool.exe', 'C:\\project\\tool.exe'], 'C:\\project\\tool.exe'],
  ])('finds %s among %j', (name, files, found) => {
    const rest = [['a b'], { cwd: 'C:\\project' }, () => undefined]
    expect(onWindows(files)(name, ...rest)).toEqual([found, ...rest])
  })

  it("follows the order of PATHEXT, and the child's own PATH", () => {
    const start = onWindows(['C:\\a\\tool.exe', 'C:\\own\\tool.com', 'C:\\own\\tool.exe'], { PathExt: 'EXE;;.COM' })
    expect(start('tool', { env: { Path: 'C:\\a', PATH: 'C:\\own' } })[0]).toBe('C:\\own\\tool.exe')
  })

  it('never resolves a bare name from the current directory, or lets Node.js do so', () => {
    const start = onWindows(['tool.exe', 'bin\\tool.exe', '\\bin\\tool.exe', 'C:\\project\\tool.exe'], { Path: ';.;bin;\\bin' })
    expect(start('tool', [], { cwd: 'C:\\project' })[0]).toBe('<PATH>\\tool')
  })

  it.each([
    ['get-token', 'get-token'],
    ['', '""'],
    ['a b&c', '"a b&c"'],
    ['"&b', '"""&b"'],
    ['a b\\', '"a b\\\\"'],
    ['%A%', '"%%cd:~,%A%%cd:~,%"'],
  ])('passes %j to a batch file as one literal argument', (word, quoted) => {
    expect(onWindows(['C:\\b;c\\cloud.cmd'])('cloud', [word])).toEqual([
      'D:\\Win\\System32\\cmd.exe',
      ['/d', '/v:off', '/e:on', '/s', '/c', `""C:\\b;c\\cloud.cmd" ${quoted}"`],
      { windowsVerbatimArguments: true },
    ])
  })

  it('rejects a line break, at which cmd.exe would drop the remaining arguments', () => {
    expect(() => onWindows(['C:\\a\\cloud.bat'])('cloud', ['a\nb'])).toThrow('line break')
  })
})
