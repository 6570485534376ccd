import { seededRandom, shuffled } from '@lictor/base';
import * as dnsPacket from 'dns-packet';
import { assert, expect, it } from 'vitest';
import { decodeRequest } from './decode.ts';
import { type FitOptions, fitResponse } from './fit.ts';
import { encodeCached } from './record-cache.ts';
import type { Resolution } from './record.ts';

const NAME = 'web.service.consul';
const OPTIONS = {
  udpAnswerLimit: 2,
  aRecordLimit: 0,
  enableTruncate: true,
  compress: true,
  authoritative: true,
  recursionAvailable: false,
};
const questionWith = (id: number): Buffer => dnsPacket.encode({ id, questions: [{ name: NAME, type: 'A' }] });

it.each([1, 2, 3, 4])('gives each client its own ID and order of %i cached records, as if they were encoded anew', (length) => {
  const decoded = decodeRequest(questionWith(0));
  assert(decoded.kind === 'request');
  const answers: Resolution['answers'] = Array.from({ length }, (_, at) => ({
    record: { type: 'A', name: NAME, ttlSeconds: 0, address: `192.0.2.${at}` },
    additionals: [],
  }));
  const resolution: Resolution = { rcode: 0, answers, authorities: [], order: 'random' };
  const cached = { request: decoded.request, resolution };
  const [random, sameRandom] = [seededRandom(length), seededRandom(length)];
  const clients = Array.from({ length: 100 }, (_, id): FitOptions => ({ ...OPTIONS, transport: id % 4 === 0 ? 'tcp' : 'udp' }));
  expect(clients.map((options, id) => encodeCached(cached, questionWith(id), options, random))).toEqual(
    clients.map((options, id) =>
      fitResponse({ ...cached.request, id }, { ...resolution, answers: shuffled(answers, sameRandom) }, options),
    ),
  );
});
