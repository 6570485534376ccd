import { once } from 'node:events';
import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { onTestFinished } from 'vitest';
import { createAgentCa } from '../../tls/testing/certificates.ts';
import { createOutbound } from '../outbound.ts';
import { systemNetwork } from '../system-network.ts';
import type { VerifierDeps } from '../verifier.ts';

export type ProviderAnswer = readonly [status: number, body: string | object, headers?: Record<string, string>];

export interface TestProvider {
  readonly url: string;
  readonly caPem: string;
  /** The paths that were requested. */
  readonly paths: readonly string[];
}

/** Serves on the loopback interface until the test ends. */
export async function serveProvider(
  scheme: 'http' | 'https',
  answer: (request: IncomingMessage, body: string) => ProviderAnswer,
): Promise<TestProvider> {
  const ca = await createAgentCa();
  const { certPem, keyPem } = await ca.material('localhost');
  const paths: string[] = [];
  const server = scheme === 'http' ? createHttpServer() : createHttpsServer({ cert: certPem, key: keyPem.reveal() });
  server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    paths.push(request.url ?? '');
    void text(request).then((received) => {
      const [status, body, headers] = answer(request, received);
      return response.writeHead(status, headers).end(typeof body === 'string' ? body : JSON.stringify(body));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { url: `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`, caPem: ca.pem, paths };
}

/** Its network reaches only the loopback address, even when a guard under test fails. */
export function testVerifierDeps(): VerifierDeps & { readonly clock: FakeClock; readonly logger: MemoryLogger } {
  const clock = new FakeClock();
  const resolve = async ({ hostname }: URL): Promise<string[]> => {
    if (hostname !== '127.0.0.1') throw new Error('the test has no such host');
    return [hostname];
  };
  return { clock, random: seededRandom(1), logger: new MemoryLogger(), outbound: createOutbound([], clock, { ...systemNetwork, resolve }) };
}
