export interface MountPoint {
  readonly id: number
  readonly parentId: number
  /** The directory of the file system that is mounted. */
  readonly root: string
  readonly path: string
  readonly type: string
  readonly source: string
  readonly options: readonly string[]
}

/** Parses /proc/self/mountinfo (proc(5)). */
export function parseMountInfo(text: string): MountPoint[] {
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => {
      const fields = line.split(' ')
      const dash = fields.indexOf('-', 6)
      const [id = '0', parentId = '0', , root = '', path = '', options = ''] = fields
      const [type = '', source = ''] = fields.slice(dash + 1)
      return {
        id: Number(id),
        parentId: Number(parentId),
        root: unescape(root),
        path: unescape(path),
        type,
        source: unescape(source),
        options: options.split(','),
      }
    })
}

/** mountinfo encodes white space and backslashes as octal escapes. */
function unescape(text: string): string {
  return text.replace(/\\([0-7]{3})/g, (_, digits: string) => String.fromCharCode(Number.parseInt(digits, 8)))
}
