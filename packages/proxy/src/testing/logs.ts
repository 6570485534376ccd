import type { LogLine, MemoryLogger } from '@lictor/base/testing';
import { until } from '@lictor/test-kit';

/** Waits for the first line with this message whose fields contain `part`. */
export async function logged(log: MemoryLogger, message: string, part = ''): Promise<LogLine> {
  const find = (): LogLine | undefined => log.lines.find((line) => line.message === message && JSON.stringify(line.fields).includes(part));
  await until(
    () => find() !== undefined,
    () => `log line ${JSON.stringify(message)} with ${JSON.stringify(part)}, beside ${JSON.stringify(log.lines.slice(-20))}`,
  );
  const line = find();
  if (line === undefined) throw new Error('log line vanished');
  return line;
}
