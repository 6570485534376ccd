const STATUS_LINE = /^HTTP\/\d\.\d +\d{3}(?: |$)/;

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

/** What came when Node's HTTP parser refused an answer; undefined for other errors. */
export function refusedAnswerBytes(error: unknown): Buffer | undefined {
  return error instanceof Error && 'rawPacket' in error && Buffer.isBuffer(error.rawPacket) ? error.rawPacket : undefined;
}

/**
 * Describes an answer in another protocol, such as `malformed HTTP response "SSH-2.0-OpenSSH_9.9"`, which shows a wrong port. Undefined for
 * other errors.
 */
export function malformedAnswerText(error: unknown): string | undefined {
  const bytes = refusedAnswerBytes(error);
  if (bytes === undefined) return undefined;
  const [first = ''] = bytes.subarray(0, 200).toString('utf8').split(/\r?\n/);
  const what = STATUS_LINE.test(first) ? (error as Error).message.replace(/^Parse Error: /, '') : JSON.stringify(first);
  return `net/http: HTTP/1.x transport connection broken: malformed HTTP response ${what}`;
}
