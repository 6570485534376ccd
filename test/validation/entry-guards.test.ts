import { readFileSync } from 'node:fs';
import { messageOf } from '@lictor/base';
import { decode, registerRequest } from '@lictor/protocol/internal';
import { createTestServer } from '@lictor/server/internal/testing';
import { sampleOf } from '@lictor/test-kit';
import { expect, it, onTestFinished } from 'vitest';
import { type Entry, type Step, stepsOf } from './entry-steps.ts';

/** One line for each seed, with one character for each entry and then for each registration. `record-verdicts.ts` writes them. */
const VERDICTS = readFileSync(new URL('consul-verdicts.txt', import.meta.url), 'utf8')
  .trim()
  .split('\n');

/** The steps, as `seed/position`, at which the rules for exported services deliberately differ. The states differ from there on. */
const DIFFERENCES = new Set([
  // The new target of an exported TCP service is exported itself.
  ...'17/10 19/11 224/11 249/27 285/15 294/11'.split(' '),
  // No request of a peer reaches the resolver that leads to another datacenter.
  ...'79/24 178/26 261/26'.split(' '),
  // Requests reach such a resolver through two other entries, which Consul does not follow.
  '282/28',
]);

/** Of the listeners whose protocol differs from that of their service, Lictor refuses only those that would bypass routing. */
function bypassesRouting(entries: ReadonlyMap<string, Entry>): boolean {
  const listeners = entries.values().flatMap(({ Listeners = [] }) => Listeners as { Protocol: string; Services: { Name: string }[] }[]);
  const isRouted = ({ Name }: { Name: string }) => entries.has(`service-router/${Name}`) || entries.has(`service-splitter/${Name}`);
  return listeners.some(({ Protocol, Services }) => Protocol === 'tcp' && Services.some(isRouted));
}

function after(entries: ReadonlyMap<string, Entry>, { entry, isRemoval }: Step): ReadonlyMap<string, Entry> {
  const next = new Map(entries).set(`${entry.Kind}/${entry.Name}`, entry);
  if (isRemoval) next.delete(`${entry.Kind}/${entry.Name}`);
  return next;
}

it.each(sampleOf([...VERDICTS.entries()], 40))(
  'accepts and rejects the config entries and registrations of sequence %i as Consul 1.21 does',
  async (seed, line) => {
    const [verdicts = '', registrations = ''] = line.split(' ');
    const server = await createTestServer();
    onTestFinished(() => server.stop());
    let entries: ReadonlyMap<string, Entry> = new Map();
    for (const [at, step] of stepsOf(seed).entries()) {
      const { entry, isRemoval, registration } = step;
      const problem = await server.port.call('Catalog.Register', decode(registerRequest, registration)).then(() => undefined, messageOf);
      expect(problem === undefined, JSON.stringify({ at, problem, registration })).toBe(registrations[at] === '+');
      if (verdicts[at] === 'l' && !bypassesRouting(after(entries, step))) continue;
      const call = isRemoval
        ? server.port.call('ConfigEntry.Delete', { kind: entry.Kind, name: entry.Name })
        : server.port.call('ConfigEntry.Apply', {
            entry: JSON.parse(JSON.stringify(entry.Kind === 'mesh' ? { ...entry, Name: undefined } : entry)),
          });
      const differs = DIFFERENCES.has(`${seed}/${at}`);
      const refusal = await call.then(() => undefined, messageOf);
      expect(refusal === undefined, JSON.stringify({ refusal, step, stored: [...entries.values()] })).toBe(
        (verdicts[at] === '+') !== differs,
      );
      if (differs) return;
      if (refusal === undefined) entries = after(entries, step);
    }
  },
);
