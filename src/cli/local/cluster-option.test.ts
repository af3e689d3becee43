import { afterEach, expect, it, vi } from 'vitest'
import { temporaryDirectory } from '../../local/upstream/testdata/release-server.js'
import { createProgram } from '../program.js'

afterEach(() => vi.unstubAllEnvs())

const withPaths = (command, path = []) =>
  command.commands.flatMap((each) => [[[...path, each.name()], each], ...withPaths(each, [...path, each.name()])])

const namesCluster = (argument) =>
  argument.name().includes('cluster') || /^Names? of (the|a) (local )?clusters?\b/.test(argument.description)

// The commands of `quorate kind` have kind's flags.
const paths = withPaths(await createProgram())
  .filter(([[first], command]) => first !== 'kind' && command.registeredArguments.some(namesCluster))
  .map(([path]) => path.join(' '))

async function run(line) {
  const home = temporaryDirectory()
  vi.stubEnv('QUORATE_HOME', home)
  vi.stubEnv('KUBECONFIG', `${home}/kubeconfig`)
  const file = line.startsWith('save ') ? [`${home}/saved.tar.gz`] : []
  return (await createProgram()).parseAsync([...line.split(' '), ...file], { from: 'user' })
}

it('finds the commands whose argument names a cluster', () => {
  expect(paths).toEqual(expect.arrayContaining(['up', 'status', 'down', 'delete', 'kubeconfig']))
})

// An invalid name shows which cluster the command selected, and keeps it from acting.
it.each(paths)('%s takes the cluster from its argument, from -c, or from both', async (path) => {
  for (const words of ['No_Name', '-c No_Name', '--cluster=No_Name', 'No_Name -c No_Name'])
    await expect(run(`${path} ${words}`), words).rejects.toThrow('"No_Name"')
})

it.each(paths)('%s rejects an argument and a flag that name different clusters', async (path) => {
  await expect(run(`${path} One -c Two`)).rejects.toMatchObject({
    code: 'BadUsage',
    message: 'the argument names cluster "One", but --cluster names "Two"',
  })
})

it('does not guess the cluster to save', async () => {
  await expect(run('save --output=json')).rejects.toThrow('save needs a cluster and a file')
})

it('does not let kubeconfig user ignore the cluster', async () => {
  await expect(run(`kubeconfig -c dev user --client-name alice --rootfs ${temporaryDirectory()}`)).rejects.toThrow(
    '--cluster does not apply',
  )
})
