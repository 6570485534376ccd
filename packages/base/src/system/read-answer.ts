/**
 * Reads the body of an answer into memory.
 * @param subject names the body in the error
 * @throws Error when it has more than `maxBytes`, which also ends the stream
 */
export async function readAnswer(body: AsyncIterable<Uint8Array>, maxBytes: number, subject = 'the answer'): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    if ((bytes += chunk.length) > maxBytes) throw new Error(`${subject} is larger than ${maxBytes} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
