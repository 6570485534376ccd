import { once } from 'node:events';
import * as http from 'node:http';
import * as https from 'node:https';
import type { AddressInfo } from 'node:net';
import { createClient } from '@lictor/sdk';
import { join } from '@lictor/sdk/connect';
import { Agent } from 'undici';
import type { Row } from '../row.ts';
import { DevAgent } from '../targets/agent.ts';
import { shareMeasurement } from './define.ts';

const BODY = 'x'.repeat(256);
const TURNS = 12;
const WARM_UP_TURNS = 3;
const TURN_MS = 250;

type Call = () => Promise<unknown>;

const read = shareMeasurement(async (target, scope) => measure(await DevAgent.start(target, scope)));

/** Measurements of a client and a server in this process, through the SDK and through Node's own mutual TLS with the same certificates. */
export const sdkRows: readonly Row[] = (['fetch', 'node:http'] as const).flatMap((kind): Row[] => {
  const row = { peer: 'none', better: 'more' } as const;
  return [
    { ...row, name: `SDK: ${kind}`, unit: 'req/s', measure: read((rates) => rates[kind].mesh) },
    {
      ...row,
      name: `SDK: ${kind} against plain mTLS`,
      unit: '%',
      goal: { atLeast: 80 },
      measure: read((rates) => (rates[kind].mesh / rates[kind].plain) * 100),
    },
  ];
});

async function measure(agent: DevAgent) {
  await agent.api('PUT', '/v1/config', { Kind: 'service-defaults', Name: 'api', Protocol: 'http' });
  const client = createClient({ address: `127.0.0.1:${agent.port}` });
  const [api, web] = await Promise.all([join('api', { client }), join('web', { client })]);
  const answer = (_request: unknown, response: http.ServerResponse): void => void response.end(BODY);
  api.createServer(answer).listen(0, '127.0.0.1');
  await web.waitFor('api');

  const { CertPEM: cert, PrivateKeyPEM: key = '' } = (await client.agent.connectLeaf('api')).value;
  const tls = {
    cert,
    key,
    ca: (await client.agent.connectRoots()).value.Roots.map(({ RootCert }) => RootCert),
    checkServerIdentity: () => undefined,
  };
  const server = https.createServer({ ...tls, requestCert: true }, answer);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const [meshUrl, plainUrl] = ['http://api.service.consul/', `https://127.0.0.1:${(server.address() as AddressInfo).port}/`];
  const through: object = { dispatcher: new Agent({ connect: tls }) };
  const plainAgent = new https.Agent({ ...tls, keepAlive: true });
  try {
    return {
      fetch: await inTurns({ mesh: () => web.fetch(meshUrl).then(textOf), plain: () => fetch(plainUrl, through).then(textOf) }),
      'node:http': await inTurns({
        mesh: () => endOf(http.get(meshUrl, { agent: web.httpAgent })),
        plain: () => endOf(https.get(plainUrl, { agent: plainAgent })),
      }),
    };
  } finally {
    server.close().closeAllConnections();
    await Promise.all([web.close(), api.close()]);
    await client.close();
  }
}

function textOf(response: Response): Promise<string> {
  if (!response.ok) throw new Error(`status ${response.status}`);
  return response.text();
}

async function endOf(request: http.ClientRequest): Promise<void> {
  const [response] = (await once(request, 'response')) as [http.IncomingMessage];
  if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
  await once(response.resume(), 'end');
}

/**
 * Returns the calls per second of 32 callers. The two kinds of call alternate in short turns, so that changes in the machine's speed affect
 * both alike.
 */
async function inTurns(calls: Record<'mesh' | 'plain', Call>): Promise<Record<'mesh' | 'plain', number>> {
  const rates = { mesh: 0, plain: 0 };
  for (let turn = -WARM_UP_TURNS; turn < TURNS; turn++) {
    for (const side of ['mesh', 'plain'] as const) {
      const startedMs = performance.now();
      let completed = 0;
      const caller = async (): Promise<void> => {
        for (; performance.now() - startedMs < TURN_MS; completed++) await calls[side]();
      };
      await Promise.all(Array.from({ length: 32 }, caller));
      if (turn >= 0) rates[side] += ((completed / (performance.now() - startedMs)) * 1000) / TURNS;
    }
  }
  return rates;
}
