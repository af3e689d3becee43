const newline = 10

/** Splits a byte stream into lines and yields them in one array per chunk. An incomplete last line is dropped. */
export async function* splitLines(chunks: AsyncIterable<Uint8Array>): AsyncIterable<readonly string[]> {
  const decoder = new TextDecoder()
  let held: Uint8Array[] = []
  for await (const chunk of chunks) {
    const end = chunk.lastIndexOf(newline)
    if (end < 0) {
      held.push(chunk)
      continue
    }
    let text = ''
    for (const part of held) text += decoder.decode(part, { stream: true })
    text += decoder.decode(chunk.subarray(0, end))
    held = end + 1 < chunk.length ? [chunk.subarray(end + 1)] : []
    yield text.split('\n').filter((line) => line !== '')
  }
}
