import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@lictor/protocol/testing';
import { Program, until } from '@lictor/test-kit';
import { type Answer, answerTo } from '../load/answer.ts';
import { requestBytes } from '../load/http-load.ts';

/** Runs a bare node:http server in a separate process for the time of a measurement. It gives this response to every request. */
export async function withBareServer<T>(answer: Answer, measure: (port: number) => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-bench-'));
  const file = join(folder, 'answer.json');
  writeFileSync(file, JSON.stringify(answer));
  const port = await freePort();
  const args = [join(import.meta.dirname, 'bare-server.ts'), file, String(port)];
  const program = new Program({ name: 'bare-server', command: process.execPath, args, folder });
  program.start();
  try {
    await until(() => answerTo(port, requestBytes('GET', '/')).catch(() => undefined), 'the bare server answers');
    return await measure(port);
  } finally {
    await program.kill();
    rmSync(folder, { recursive: true, force: true });
  }
}
