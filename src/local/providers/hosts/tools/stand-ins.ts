/** Scripts that take the place of programs that a host lacks, for example because its lab was created with `--offline`. */
import type { ImageFile } from '../../../images/tar.js'
import { scriptFile, stateDirectory } from '../software/files.js'

const directory = `${stateDirectory}/stand-ins`
const howToGet = 'Install it on the outer machine, or create the lab without --offline.'

/** The body of each script, by the name of its program. */
export const standIns = {
  sudo: `while :; do
  case \${1-} in
    -i | --login) shift; cd; [ $# -gt 0 ] || set -- bash --login ;;
    -s | --shell) shift; [ $# -gt 0 ] || set -- bash ;;
    -E | -H | -n | --preserve-env) shift ;;
    --) shift; break ;;
    -* | '') echo "sudo: this stand-in only runs a command as the current user. Package sudo is missing. ${howToGet}" >&2; exit 1 ;;
    *) break ;;
  esac
done
exec env "$@"`,
  netstat: `echo 'netstat: package net-tools is missing, so this is the output of ss' >&2
exec ss "$@"`,
  vim: 'exec vi "$@"',
  ssh: `echo 'ssh: package openssh-client is missing. ${howToGet}' >&2
exit 127`,
  // etcd 3.5 moved these commands from etcdctl to etcdutl.
  etcdutl: `case " $* " in
  *' snapshot restore '* | *' snapshot status '* | *' defrag '*--data-dir* | *--data-dir*' defrag '* | ' version ')
    ETCDCTL_API=3 exec etcdctl "$@" ;;
esac
echo 'etcdutl: this stand-in runs etcdctl, and has the commands "snapshot restore", "snapshot status", "defrag --data-dir" and "version"' >&2
exit 1`,
} as const

export const standInFiles: readonly ImageFile[] = Object.entries(standIns).map(([name, body]) =>
  scriptFile(`${directory.slice(1)}/${name}`, body),
)

/** A stand-in goes where its package would put the program, so that installing the package replaces it. */
export const standInScript = `for file in ${directory}/*; do
  command -v "\${file##*/}" > /dev/null || mv "$file" /usr/bin/
done
rm -r ${directory}`
