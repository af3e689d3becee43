/** The files and sockets that are missing, or are not what a program expects. */
import { posix } from 'node:path'
import { sh } from '../../../base/shell-word.js'
import { phrases } from '../../logs/phrases.js'
import { inMounts, inPod, isComponent } from './advice.js'
import type { Rule } from './failure-kind.js'
import { pathBeside } from './paths.js'

const filePath = String.raw`["'[]?(?<file>(?:\.?\/[\w.@+-]{1,100}){1,20}(?<!\.)|[\w.-]{1,100}\.(?:ya?ml|json|conf|toml|ini|properties|pem))["'\]]?`
/** Programs that test for a file themselves report it without the words of the kernel. */
const namedFiles: readonly RegExp[] = [
  String.raw`\b(?:[Ff]ile|[Dd]irectory|[Cc]onfig|the path):? ${filePath} (?:was |is )?(?:not found|does ?n[o']t exist|is missing)`,
  String.raw`(?:(?:[Cc]ould ?n[o']t|[Cc]an(?:no|')t|[Uu]nable to) (?:find|locate) (?:\w+ ){0,3}(?:file|directory)|[Ff]ile (?:not found|does not exist)):? (?:at )?${filePath}`,
  String.raw`(?:NoSuchFileException:|sh: \d+: (?:Can't|cannot) open) ${filePath}$`,
].map((pattern) => new RegExp(pattern))

export const fileRules: readonly Rule[] = [
  {
    id: 'replaces-mounted-file',
    patterns: [
      /(?:rename|\bmv\b|move|remove|unlink|\bsed\b|\brm\b).{0,400}(?:Device or )?resource busy|EBUSY.{0,60}(?:rename|unlink|rmdir)/i,
    ],
    explain: (error) =>
      inMounts(
        error,
        'tries to replace or remove a path that is a mount point',
        'mount a writable volume at the parent directory instead, and copy the file there in an init container. A file that is mounted with subPath cannot be replaced.',
      ),
  },
  {
    id: 'directory-for-file',
    patterns: [/: is a directory|\(Is a directory\)|\(21: Is a directory|\bEISDIR\b|IsADirectoryError/i],
    explain: (error) =>
      inMounts(
        error,
        'finds a directory where it expects a file',
        'set the subPath of the volumeMount to an existing key of the ConfigMap or Secret. Without subPath, or with a wrong one, the mountPath becomes a directory. So does a hostPath that does not exist.',
      ),
  },
  {
    id: 'no-temporary-directory',
    patterns: [/No usable temporary directory found|could not find a temporary directory|Unable to create tempDir/],
    explain: (error) =>
      inMounts(
        error,
        'has no writable directory for temporary files',
        'mount an emptyDir at /tmp, which readOnlyRootFilesystem: true makes read-only.',
      ),
  },
  {
    id: 'cross-device',
    patterns: [/cross-device link|\bEXDEV\b/i],
    explain: (error) =>
      inMounts(
        error,
        'renames or links a file from one mount to another, which the kernel does not allow',
        'put both directories in one volumeMount, or move its temporary directory to the same volume.',
      ),
  },
  {
    id: 'volume-lacks-feature',
    patterns: [
      /(?:symbolic link|symlink|hard link|\bln:|\bflock|\bfsync|fallocate|\bmmap).{0,200}(?:not supported|not implemented)|No locks available/,
    ],
    canPass: true,
    explain: (error) =>
      inMounts(
        error,
        'needs links, locks or another feature that the file system of its volume lacks',
        'use a block volume instead of an SMB share, NFS or object storage. An SMB share gets symbolic links from the mount option mfsymlinks.',
      ),
  },
  {
    id: 'stale-mount',
    // A socket reports the second error too, but without a path.
    patterns: [/stale (?:NFS )?file handle|\/\w.{0,200}transport endpoint is not connected|transport endpoint is not connected\W{1,4}\//i],
    explain: () => ({
      cause: 'uses a network or FUSE volume whose mount has lost its server',
      remedy: "Check the storage server and the CSI driver's pod on the node. Then recreate the pod, so that the volume is mounted again.",
    }),
  },
  {
    id: 'storage-fails',
    patterns: [/(?:open|read|writ|stat|sync|mkdir|access|file|\/\w).{0,200}Input\/output error|\bEIO: i\/o error/i],
    canPass: true,
    isForPods: true,
    explain: (error) => ({
      cause: 'gets I/O errors from a disk that has failed, or from a volume that has lost its storage',
      remedy: `Repair the disk or the connection to the storage, which the node's kernel log names. ${inPod(error, 'recreate the pod afterward, because a restart of the container keeps the broken mount.')}`,
    }),
  },
  {
    id: 'no-docker-daemon',
    patterns: [/Cannot connect to the Docker daemon|\/docker\.sock\b.{0,40}(?:no such file|is not a socket)/i],
    isForPods: true,
    explain: (error) => ({
      cause: 'needs a Docker daemon, and finds none',
      remedy: `Start Docker Engine, or correct DOCKER_HOST. ${inPod(error, 'note that nodes with containerd or CRI-O have no Docker socket: add a Docker-in-Docker sidecar, or build with BuildKit or Buildah.')}`,
      commands: ['kubectl get nodes -o wide'],
    }),
  },
  {
    id: 'missing-file',
    patterns: [phrases['missing-file'], ...namedFiles],
    canPass: true,
    explain(error, { file }) {
      if (file && /using (?:the )?default|creating|skipp|ignor/i.test(error.line)) return undefined
      const path = file ?? pathBeside(error, 'missing-file')
      // A web server logs this for any URL that does not exist, and no volume provides the files of the kernel.
      if (!path || /request: "|bad interpreter/.test(error.line) || /^\/(?:sys|proc|dev)\/|\/sys\/fs\//.test(path)) return undefined
      if (!isComponent(error) && /\b(?:creat(?:e|ing)|mkdir|write|writing)\b/i.test(error.line.slice(0, error.line.indexOf(path))))
        return inMounts(
          error,
          `cannot create ${path}, because the directory ${posix.dirname(path)} does not exist`,
          'mount a volume at that directory, such as an emptyDir for temporary files, or create the directory in the image.',
        )
      // Working programs also report the optional files that they lack, but none of a cluster's own files is optional.
      const canPass = !path.startsWith('/etc/kubernetes/')
      const onHost = 'Restore the file, or correct its path. A pod sees only the files that its volumes mount.'
      if (isComponent(error))
        return { cause: `needs the file ${path}, which does not exist`, remedy: onHost, commands: [sh`ls -l ${path}`], canPass }
      const step =
        "provide it from the image or from a volume: compare the path with mountPath and with the keys of the ConfigMap or Secret. A volume hides the image's files under its mountPath, unless single files are mounted with subPath."
      const explanation = inMounts(error, `cannot find ${path}`, step)
      return explanation && { ...explanation, canPass }
    },
  },
]
