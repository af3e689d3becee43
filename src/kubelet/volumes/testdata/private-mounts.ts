import { execFile } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { build } from 'esbuild'

/** Returns why mount namespaces are unavailable, or undefined if they work. */
export function whyNoMounts(): string | undefined {
  if (process.platform !== 'linux') return 'mount namespaces are Linux’s'
  return process.getuid?.() === 0 ? undefined : 'mounting needs root'
}

/** Runs a TypeScript program in its own mount namespace, and parses its output as JSON. */
export async function runWithPrivateMounts<T>(program: string): Promise<T> {
  const directory = await mkdtemp(join(tmpdir(), 'mounts-'))
  try {
    const outfile = join(directory, 'program.mjs')
    await build({ entryPoints: [program], outfile, bundle: true, platform: 'node', format: 'esm', logLevel: 'error' })
    const args = ['-m', '--propagation', 'private', process.execPath, outfile, directory]
    const output = await new Promise<string>((resolve, reject) => {
      execFile('unshare', args, { timeout: 60_000 }, (error, stdout, stderr) =>
        error ? reject(new Error(`${error.message}\n${stderr}`)) : resolve(stdout),
      )
    })
    return JSON.parse(output) as T
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}
