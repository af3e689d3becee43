/**
 * Measures the free inotify instances of the current user. The kernel does not report them, and a container cannot see the processes that
 * hold them, so the probe opens instances and exits at once. It uses Perl, because Node.js opens only one, and Debian always has Perl.
 */
export const inotifySysctl = 'fs.inotify.max_user_instances'
export const inotifyLimitFile = '/proc/sys/fs/inotify/max_user_instances'

/** The numbers are those of inotify_init1. Its error EMFILE (24) can also mean that the process is out of descriptors. */
const openInstances = `use Config;
my $call = { x86_64 => 294, aarch64 => 26 }->{(split /-/, $Config{archname})[0]} or exit 1;
my $free = 0;
$free++ while $free < $ARGV[0] and syscall($call, 0) >= 0;
exit 1 unless $free == $ARGV[0] or ($! == 24 and open my $spare, "<", "/dev/null");
print $free;`

export interface InotifySupply {
  readonly limit: number
  /** At most the number that was wanted. Undefined if it cannot be measured. */
  readonly free: number | undefined
}

/** Returns the command that prints the number of free instances, up to `wanted`. It fails if it cannot measure them. */
export function freeInstancesCommand(wanted: number): string[] {
  return ['perl', '-e', openInstances, String(wanted)]
}

/** Runs a command under the kernel in question. */
export type ProbeRunner = (argv: readonly string[]) => Promise<{ readonly stdout: string }>

/** Returns undefined if not even the limit can be read. */
export async function measureInotify(run: ProbeRunner, wanted: number): Promise<InotifySupply | undefined> {
  const { stdout } = await run(['sh', '-c', `cat ${inotifyLimitFile} && "$@"`, 'sh', ...freeInstancesCommand(wanted)])
  const [, limit, free] = /^(\d+)\s+(\d+)?$/.exec(stdout) ?? []
  return limit === undefined ? undefined : { limit: Number(limit), free: free === undefined ? undefined : Number(free) }
}
