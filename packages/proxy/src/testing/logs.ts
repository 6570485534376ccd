import type { LogLine, MemoryLogger } from '@lictor/base/testing';
import { until } from '@lictor/test-kit';

/** Waits for the first line with this message whose fields contain `part`. */
export function logged(log: MemoryLogger, message: string, part = ''): Promise<LogLine> {
  return until(
    () => log.lines.find((line) => line.message === message && JSON.stringify(line.fields).includes(part)),
    () => `log line ${JSON.stringify(message)} with ${JSON.stringify(part)}, beside ${JSON.stringify(log.lines.slice(-20))}`,
  );
}
