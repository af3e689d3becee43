/** Returns the last value of a flag among etcd's arguments, or an empty string. Manifests write every flag as `--name=value`. */
export function flagIn(args: readonly string[], flag: string): string {
  const prefix = `--${flag}=`
  return args.findLast((arg) => arg.startsWith(prefix))?.slice(prefix.length) ?? ''
}
