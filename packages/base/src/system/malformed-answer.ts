const STATUS_LINE = /^HTTP\/\d\.\d +\d{3}(?: |$)/;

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
