import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { directoryView } from './directory-view.js'
import { runProgram } from './run-program.js'
import { replaceText } from '../checks/scripts.js'
import { shellView } from './shell-view.js'
import { destinationsOf, sshConnection } from './ssh.js'
import { fileBytesMax, type HostRunner } from './view.js'

const root = mkdtempSync(join(tmpdir(), 'quorate-view-'))
afterAll(() => rmSync(root, { recursive: true, force: true }))
const oddName = "it's $(a) file"
mkdirSync(join(root, 'listed/folder'), { recursive: true })
writeFileSync(join(root, 'listed', oddName), 'token: abcdef\n', { mode: 0o600 })
writeFileSync(join(root, 'long'), `${'.\n'.repeat(fileBytesMax)}end`)

/** Acts as ssh with a shell that prints a greeting. */
const chattyShell: HostRunner = (argv) => runProgram(['sh', '-c', `echo Welcome; sudo() { return 1; }; ${argv.at(-1)}`])

describe.skipIf(process.platform !== 'linux')('on Linux', () => {
  describe.each([
    ['directoryView', async () => directoryView('/', runProgram)],
    ['shellView', async () => shellView('node', runProgram, String)],
    ['sshConnection', () => sshConnection('node', undefined, chattyShell).open()],
  ])('%s', (_, open) => {
    test('reads files without their secrets, and only the end of a long one', async () => {
      const view = await open()
      const paths = [`listed/${oddName}`, 'absent', 'listed', 'long']
      const [secret, absent, directory, long] = await Promise.all(paths.map((path) => view.file(join(root, path))))
      expect([secret, absent, directory]).toEqual([expect.stringMatching(/^token: redacted-6-\w+\n$/), undefined, undefined])
      expect([long?.length, long?.slice(-3)]).toEqual([fileBytesMax, 'end'])
    })

    test('keeps concurrent listings apart', async () => {
      const view = await open()
      const listings = await Promise.all(['absent', 'listed/folder', 'listed', 'long'].map((path) => view.list(join(root, path))))
      expect(listings.map(({ length }) => length)).toEqual([0, 0, 2, 0])
    })

    test('lists directories and runs programs', async () => {
      const view = await open()
      expect((await view.list(join(root, 'listed'))).toSorted((a, b) => a.name.localeCompare(b.name))).toMatchObject([
        { name: 'folder', isDirectory: true },
        { name: oddName, isDirectory: false, mode: 0o600 },
      ])
      expect(await view.list(join(root, 'absent'))).toEqual([])
      expect(await view.run(['printf', '%s', oddName])).toMatchObject({ code: 0, stdout: oddName })
      expect((await view.run(['no-such-program'])).code).toBe(127)
    })
  })

  test('a program that does not finish makes the host unreadable', async () => {
    await expect(runProgram(['sleep', '60'], 20)).rejects.toMatchObject({ code: 'HostUnreadable' })
  })

  test('a repair script treats both texts literally', async () => {
    const [file, from, to] = [join(root, 'edited'), "[a.*]#'$(x)", '\\1&#$y']
    writeFileSync(file, `before ${from} after\n`)
    await runProgram(['sh', '-c', replaceText(file, from, to)])
    expect(await directoryView('/').file(file)).toBe(`before ${to} after\n`)
  })
})

test('--ssh takes lists of destinations', () => {
  expect(destinationsOf(['a, admin@b.example', 'a', 'ssh://root@[fd00::1]:2222'])).toEqual([
    'a',
    'admin@b.example',
    'ssh://root@[fd00::1]:2222',
  ])
})

test.each(['-oProxyCommand=x', 'admin@-x', 'a b', '$(x)', 'a,', ''])('--ssh rejects %j', (value) => {
  expect(() => destinationsOf([value])).toThrow(/invalid value .* for --ssh/)
})

test('a user who is not root gets sudo, and ssh never prompts', async () => {
  const calls: (readonly string[])[] = []
  const view = await sshConnection('admin@node', '/sockets/0', async (argv) => {
    calls.push(argv)
    return { code: 0, stdout: '--quorate-doctor--\n1000\n', stderr: '' }
  }).open()
  await view.run(['date'])
  expect(calls.at(-1)).toEqual(expect.arrayContaining(['BatchMode=yes', 'ControlPath="/sockets/0"']))
  expect(calls.at(-1)?.slice(-3)).toEqual(['--', 'admin@node', expect.stringMatching(/^sudo -n sh .* date$/)])
  expect(view.command('systemctl start kubelet')).toBe("ssh -t admin@node 'sudo systemctl start kubelet'")
})

test("a node's view follows its extra mounts", () => {
  const view = directoryView('/nodes/cp-1', undefined, [{ source: '/home/me/conf', target: '/etc/extra', readOnly: true }])
  expect(['/etc/extra/a.yaml', '/etc/extras'].map(view.shown)).toEqual([join('/home/me/conf/a.yaml'), join('/nodes/cp-1/etc/extras')])
})
