/** The stored data that is not in the state that a program expects. */
import { inMounts } from './advice.js'
import type { Rule } from './failure-kind.js'

export const dataRules: readonly Rule[] = [
  {
    id: 'volume-not-empty',
    patterns: [
      /exists but is not empty|data directory has files in it|contains a lost\+found|(?:found|invalid|unexpected|unknown)\b.{0,200}lost\+found/i,
    ],
    explain: (error) =>
      inMounts(
        error,
        'rejects its data directory as not empty, as the root of a new volume is, because it contains lost+found',
        'set subPath in the volumeMount, or move the data directory to a subdirectory of the volume.',
      ),
  },
  {
    id: 'data-locked',
    patterns: [
      /(?:unable|failed) to (?:lock|obtain node lock|acquire (?:a )?lock on file)|lock (?:DB directory|file)\b.{0,200}(?:temporarily unavailable|already exists)/i,
      /(?:directory|file|database) is (?:already )?(?:in use|locked) by another|another \w+ instance is already running/i,
      /Resource temporarily unavailable.{0,40}\.lock|\/LOCK: Resource temporarily unavailable/,
    ],
    explain: (error) =>
      inMounts(
        error,
        'finds its data locked by another process',
        'let only one pod use the volume: set strategy.type: Recreate and one replica in a Deployment, or use a StatefulSet with volumeClaimTemplates. An NFS volume must support locks.',
      ),
  },
  {
    id: 'stale-pid-file',
    patterns: [/A server is already running\. Check|[Pp]id ?file .{0,100}(?:already exists|found, ensure)/],
    explain: (error) =>
      inMounts(
        error,
        'finds the PID file of its previous run, which a volume or the image has kept',
        'keep that file out of volumes and out of the image, or remove it in the command before the server starts.',
      ),
  },
  {
    id: 'data-of-another-version',
    patterns: [
      /(?:database|data) files are incompatible|(?:created|initialized|written) (?:by|with) (?:a |an )?(?:newer|older|incompatible|different) version|downgrade is (?:not supported|only permitted)|unsupported upgrade or downgrade/i,
      /Can't handle RDB format version|[Ii]nvalid (?:value for )?featureCompatibilityVersion|cannot (?:downgrade|upgrade) a node from version|Upgrade after a crash is not supported/,
    ],
    explain: (error) =>
      inMounts(
        error,
        'cannot read data that another version of it has written',
        'set the image to the version that wrote the volume, and avoid the tag latest. Then back the data up, and follow the upgrade procedure of the application.',
      ),
  },
  {
    id: 'data-damaged',
    patterns: [
      /(?:file|database|data|index|segment|table|page|log|block)s? (?:is|are|was|(?:may|might) be) corrupt|\bcorrupt(?:ed)? (?:file|database|data|index|segment|wal|log|block)/i,
      /disk image is malformed|could not locate a valid checkpoint|bad file format reading|page corruption/i,
      /Invalid contents \(not object\) in plugin storage file|CorruptIndexException|CorruptRecordException/,
    ],
    explain: (error) =>
      inMounts(
        error,
        'finds its stored data damaged, as happens after a forced stop or a full disk',
        "copy its volume first. Then repair the data with the application's own tool, restore a backup, or let a replica synchronize to an empty volume. Also check the volume's free space.",
      ),
  },
  {
    id: 'sqlite-locked',
    patterns: [/database is locked|SQLITE_BUSY/],
    canPass: true,
    explain: (error) =>
      inMounts(
        error,
        'cannot lock its SQLite database, which has another writer or is on a network file system',
        'run one replica with strategy.type: Recreate on a block volume instead of NFS or SMB, or use a database server.',
      ),
  },
]
