import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { copyFunctions, handlingFunction, labDirectory } from './root-copy.js'

/** The last command waits for the file system's clock to advance, as it does between an image's build and its first use. */
const image = `mkdir -p .${labDirectory} etc/app usr; mkdir -m 700 root
for file in etc/app/config etc/motd root/.profile usr/program; do echo image > $file; done
until touch ../now; [ ../now -nt usr/program ]; do :; done`

const describeTree = `find . -mindepth 1 -path ./opt -prune -o -printf '%p %y %m %l\\n' -type f -exec sha256sum {} + | sort`

/** Returns a function that runs a script in the root of a new container. All of them have the same volume. */
function containers(): (script: string) => string {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-root-copy-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  return (script) =>
    execFileSync('bash', ['-c', [copyFunctions, image, 'restore', script].join('\n')], {
      cwd: mkdtempSync(join(directory, 'root-')),
      env: { ...process.env, copy: join(directory, 'copy') },
      encoding: 'utf8',
    })
}

describe.skipIf(process.platform !== 'linux')("the copy of a host's root (needs Linux)", () => {
  it.each([
    ['new and changed files', 'echo key > etc/key; chmod 600 etc/key; echo changed > root/.profile'],
    ['an old modification time', 'echo changed > etc/motd; touch -d 2001-01-01 etc/motd'],
    ["the deletion of the image's files", 'rm -r etc/app usr/program'],
    ['the deletion of a saved file', 'echo pod > etc/pod.yaml; save; rm etc/pod.yaml'],
    ['a renamed directory', 'save; mv etc/app root/app'],
    ['a directory that became a link', 'save; rm -r etc/app; ln -s ../usr etc/app'],
    ['a link that became a directory', 'ln -s usr data; save; rm data; mkdir data; echo row > data/program'],
    ['unusual names', String.raw`echo a > 'two  words'; echo b > ./--help; echo c > $'new\nline'; echo d > 'back\nslash'`],
  ])('restores %s, also a second time', (_, change) => {
    const inNewContainer = containers()

    const expected = inNewContainer(`${change}; save; ${describeTree}`)

    expect(inNewContainer(`${describeTree}; touch etc; save`)).toBe(expected)
    expect(inNewContainer(describeTree)).toBe(expected)
  })

  it('restores a copy in the first stored format', () => {
    const inNewContainer = containers()
    inNewContainer(String.raw`mkdir -p "$copy/files/etc"; cd "$copy"
echo key > files/etc/key; printf './etc/motd\0' > deleted; echo 2027-01-01T00:00:00Z > saved`)

    expect(inNewContainer('grep -r . etc | sort')).toBe('etc/app/config:image\netc/key:key\n')
  })

  it("leaves out the image's unchanged files", () => {
    expect(containers()('echo key > etc/key; save; cd "$copy/files"; find . -type f')).toBe('./etc/key\n')
  })
})

it.skipIf(process.platform !== 'linux')('waits in a shutdown only for processes that handle SIGTERM (needs Linux)', async () => {
  const children = [':', 'trap "" TERM', 'trap : TERM'].map((setup) => spawn('sh', ['-c', `${setup}; echo ready; read line`]))
  onTestFinished(() => {
    for (const child of children) child.kill('SIGKILL')
  })
  await Promise.all(children.map(({ stdout }) => once(stdout, 'data')))
  const input = [...children.map(({ pid }) => pid), 'exited', ''].join('\n')
  expect(execFileSync('bash', ['-euc', `${handlingFunction}; handling_sigterm`], { input, encoding: 'utf8' })).toBe(`${children[2].pid}\n`)
})
