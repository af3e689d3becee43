/**
 * Caches the directory of a stopped containerd. Its blobs and snapshots never change, so they are hard links, which take no time and no
 * space. Hosts do not depend on the cache. A user can change a linked file on a host, so an entry is used only if its listing is unchanged.
 */
import { mkdirSync } from 'node:fs'
import { resolve } from 'node:path'
import type { LocalContext } from '../../../context.js'
import { endsWithParent, run } from '../../../linux/namespaces/run.js'
import { outputOf } from '../../../run-child.js'

type Context = Pick<LocalContext, 'home' | 'clock'>

/** An entry takes about a gigabyte. */
const entriesMax = 2
const timeoutMs = 600_000

/** The scripts run in the cache directory with its lock held. Arguments: the entry's key and containerd's directory. */
const functions = String.raw`listing() { find "$1" -type d -printf '%P %m %U %G\n' -o -printf '%P %m %U %G %s %T@\n' | sort; }
empty() { find "$1" -xdev -mindepth 1 -delete; }
clone() (
  empty "$2"
  cd "$1"
  # Links cannot cross file systems.
  cp -al . "$2" 2> /dev/null || { empty "$2"; cp -a . "$2"; }
  find . \( -name blobs -o -name snapshots \) -prune -o -type f -exec cp -p --parents --remove-destination -t "$2" {} +
)`

const saveScript = `${functions}
rm -rf "$1"
ls -t | grep -Ex '[0-9a-f]+' | tail -n +${entriesMax} | xargs rm -rf --
mkdir -p "$1/root"
clone "$2" "$PWD/$1/root"
listing "$1/root" > "$1/listing"`

const restoreScript = `${functions}
if [ -s "$1/listing" ] && [ "$(listing "$1/root")" = "$(cat "$1/listing")" ]; then
  clone "$1/root" "$2"
  touch "$1"
  echo restored
else
  empty "$2"
fi`

/** Saves a directory under a hexadecimal key, and removes the least recently used entries. */
export async function saveImages(context: Context, key: string, directory: string): Promise<void> {
  await runInCache(context, saveScript, key, directory)
}

/** Returns true after it has replaced the directory's contents with the entry. Without an intact entry, it empties the directory. */
export async function restoreImages(context: Context, key: string, directory: string): Promise<boolean> {
  return (await runInCache(context, restoreScript, key, directory)) !== ''
}

async function runInCache({ home, clock }: Context, script: string, ...args: string[]): Promise<string> {
  const cache = resolve(home, 'cache', 'lab-images')
  // The images contain setuid programs.
  mkdirSync(cache, { recursive: true, mode: 0o700 })
  const argv = [...endsWithParent, 'env', '-C', cache, 'flock', '--no-fork', '.', 'sh', '-ec', script, 'sh', ...args]
  return outputOf(`using the image cache ${cache}`, await run(argv, clock, { timeoutMs }))
}
