/** Writes tar archives, for image layers and for the files that a lab copies to its hosts. */

export interface ImageFile {
  readonly path: string
  readonly content?: Uint8Array | string
  readonly mode?: number
  /** If set, the file is a symbolic link to this path. */
  readonly target?: string
}

export const blockSize = 512
/** The size of the header's fields for a path and for a link's target. */
const nameBytesMax = 100

/** Returns a ustar archive. A path that ends with a slash is a directory. Throws if a path has "..", which a host's tar would follow. */
export function tar(files: readonly ImageFile[]): Uint8Array {
  const parts = files.flatMap((file) => {
    if (file.path.split('/').includes('..'))
      throw new RangeError(`cannot write a tar archive: the path ${JSON.stringify(file.path)} contains ".."`)
    const bytes = Buffer.from(file.content ?? '')
    return [tarHeader(file, bytes.length), bytes, tarPadding(bytes.length)]
  })
  return Buffer.concat([...parts, Buffer.alloc(2 * blockSize)])
}

/** Returns the block that precedes a file's content. Throws if the path or the link's target does not fit. */
export function tarHeader({ path, mode, target }: ImageFile, size: number): Uint8Array {
  for (const name of [path, target ?? ''])
    if (Buffer.byteLength(name) > nameBytesMax)
      throw new RangeError(`cannot write a tar archive: the path ${JSON.stringify(name)} is longer than ${nameBytesMax} bytes`)
  const isDirectory = path.endsWith('/')
  const head = Buffer.alloc(blockSize)
  const octal = (value: number, at: number, length: number) => head.write(`${value.toString(8).padStart(length - 1, '0')}\0`, at)
  head.write(path, 0)
  octal(mode ?? (isDirectory ? 0o755 : 0o644), 100, 8)
  octal(0, 108, 8)
  octal(0, 116, 8)
  octal(size, 124, 12)
  octal(0, 136, 12)
  head.write('        ', 148)
  head.write(isDirectory ? '5' : target === undefined ? '0' : '2', 156)
  if (target !== undefined) head.write(target, 157)
  head.write('ustar\u000000', 257)
  const checksum = head.reduce((sum, byte) => sum + byte, 0)
  octal(checksum, 148, 7)
  return head
}

/** Returns the zeros that fill the last block of a file. */
export function tarPadding(size: number): Uint8Array {
  return Buffer.alloc((blockSize - (size % blockSize)) % blockSize)
}
