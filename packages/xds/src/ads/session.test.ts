import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { runToEnd } from '@lictor/base';
import { runTranscript, runTranscriptFile, type TranscriptCommands } from '@lictor/test-kit';
import { describe, expect, it } from 'vitest';
import { RESOURCE_TYPES, type ResourceKind } from '../proto/index.ts';
import { ResourceEncoder } from './encoder.ts';
import { AdsSession } from './session.ts';
import type { AdsRequest, AdsVariant, EncodedResource, EncodedResources } from './types.ts';

const TESTDATA = join(import.meta.dirname, 'testdata');
const KINDS = Object.keys(RESOURCE_TYPES) as ResourceKind[];
const REQUEST: AdsRequest = { kind: 'endpoints', subscribe: [], unsubscribe: [], initialVersions: {}, nonce: '', error: undefined };
const VERSION = 'f'.repeat(32);

describe('an ADS session', () => {
  it.each(readdirSync(TESTDATA))('follows %s', (name) => {
    const { actual, expected } = runTranscriptFile(join(TESTDATA, name), (text) => runTranscript(text, createCommands()));
    expect(actual).toBe(expected);
  });

  it('limits the names of a stream over all its requests', () => {
    const session = new AdsSession('delta');
    session.receive({ ...REQUEST, subscribe: Array.from({ length: 10_000 }, (_, at) => String(at)) });
    expect(() => session.receive({ ...REQUEST, subscribe: ['one more'] })).toThrow('a stream may name 10000 endpoints');
    expect(() => new AdsSession('sotw').receive({ ...REQUEST, subscribe: ['x'.repeat(1_025)] })).toThrow('of 1024 characters');
  });

  it.each([{ ['x'.repeat(1_025)]: '1' }, { db: 'x'.repeat(1_025) }])(
    'limits the length of what a stream resumes (%#)',
    (initialVersions) => {
      expect(() => new AdsSession('delta').receive({ ...REQUEST, kind: 'clusters', initialVersions })).toThrow('1024 characters');
    },
  );

  it('limits the unknown names and versions of all kinds together', () => {
    const session = new AdsSession('delta');
    const subscribe = namesOf(10_000, 1_000);
    session.receive({ ...REQUEST, subscribe });
    const initialVersions = Object.fromEntries(namesOf(10_000, 500).map((name) => [name, 'x'.repeat(1_000)]));
    expect(() => session.receive({ ...REQUEST, kind: 'clusters', initialVersions })).toThrow('24 MiB');
  });

  it('counts names that were given up while a response still has them', () => {
    const session = new AdsSession('delta');
    const names = namesOf(5_000, 1_000);
    session.update(resourcesOf([]));
    session.receive({ ...REQUEST, subscribe: names });
    session.takeResponses();
    session.receive({ ...REQUEST, unsubscribe: names });
    expect(session.unknownBytes()).toBeGreaterThan(5_000_000);
  });

  it('lets a gateway resume 10,000 resources of each kind, and counts none of them once they exist', () => {
    const session = new AdsSession('delta');
    const subscribe = namesOf(10_000, 100);
    const initialVersions = Object.fromEntries(subscribe.map((name) => [name, VERSION]));
    for (const kind of KINDS) session.receive({ ...REQUEST, kind, subscribe, initialVersions });
    session.update(resourcesOf(subscribe));
    expect(session.unknownBytes()).toBe(0);
  });
});

it('sends a new route whose mirror has an unusable cluster, and reports that cluster', () => {
  const [session, encoder] = [new AdsSession('delta'), new ResourceEncoder()];
  const route = { cluster: 'api', request_mirror_policies: [{ cluster: 'copies' }] };
  const routes = [{ name: 'main', virtual_hosts: [{ routes: [{ route }] }] }];
  const clusters = [{ name: 'copies', ring_hash_lb_config: { maximum_ring_size: -1 } }];
  session.receive({ ...REQUEST, kind: 'clusters' });
  session.receive({ ...REQUEST, kind: 'routes', subscribe: ['main'], initialVersions: { main: VERSION } });
  session.update(runToEnd(encoder.encode({ secrets: [], endpoints: [], listeners: [], warnings: [], clusters, routes })));
  expect(session.takeResponses().flatMap(({ resources }) => resources)).toMatchObject([{ name: 'main' }]);
  expect(session.rejections()).toMatchObject([{ names: ['copies'], detail: expect.stringContaining('-1') }]);
});

it('sends a listener with intentions after the secret that admits its callers', () => {
  const session = new AdsSession('delta');
  const update = (version: string) => {
    const resource = { name: 'db', version, children: [], clusters: [], bytes: Buffer.of() };
    const listeners = new Map([['db', { ...resource, hasIntentions: true }]]);
    session.update({ ...resourcesOf([]), secrets: new Map([['db', resource]]), listeners });
    return session.takeResponses();
  };
  for (const kind of ['secrets', 'listeners'] as const) session.receive({ ...REQUEST, kind, subscribe: ['db'] });
  const [secrets, listeners] = update('1');
  session.receive({ ...REQUEST, kind: 'listeners', nonce: listeners!.nonce });
  expect(update('2')).toEqual([]);
  session.receive({ ...REQUEST, kind: 'secrets', nonce: secrets!.nonce });
  expect(session.takeResponses()).toMatchObject([{ kind: 'secrets' }, { kind: 'listeners' }]);
});

function namesOf(count: number, length: number): string[] {
  return Array.from({ length: count }, (_, at) => String(at).padEnd(length, 'x'));
}

function resourcesOf(names: readonly string[]): EncodedResources {
  const byName = new Map(names.map((name) => [name, { name, version: VERSION, children: [], clusters: [], bytes: Buffer.of() }]));
  return { secrets: byName, clusters: byName, endpoints: byName, listeners: byName, routes: byName, filters: byName };
}

/**
 * - `stream VARIANT` begins a stream.
 * - `update KIND/NAME@VERSION[+CHILD][>CLUSTER] -KIND/NAME` changes the resources.
 * - `ask KIND NAME -NAME NAME@VERSION` subscribes, unsubscribes, and tells of an earlier stream.
 * - `ack KIND...` and `nack KIND` answer the last response.
 */
function createCommands(): TranscriptCommands {
  const resources = new Map<string, EncodedResource>();
  const nonces = new Map<string, string>();
  const names = new Map<string, readonly string[]>();
  const lines: string[] = [];
  let variant: AdsVariant = 'delta';
  let session = new AdsSession(variant);
  const flush = (): void => {
    for (const { kind, nonce, resources: sent, removed } of session.takeResponses()) {
      nonces.set(kind, nonce);
      lines.push([`${kind}:`, ...sent.map(({ name, version }) => `${name}@${version}`), ...removed.map((name) => `-${name}`)].join(' '));
    }
  };
  const receive = (kind: string, request: Partial<AdsRequest>): void => {
    if (request.subscribe !== undefined) names.set(kind, request.subscribe);
    session.receive({ ...REQUEST, kind: kind as ResourceKind, subscribe: variant === 'sotw' ? names.get(kind)! : [], ...request });
    flush();
  };
  const commands: TranscriptCommands['commands'] = {
    stream: ([name]) => void (session = new AdsSession((variant = name as AdsVariant))),
    update: (words) => {
      for (const word of words) {
        const [, key = '', name = '', version, child, cluster] = /(\w+\/(\w+))(?:@(\w+))?(?:\+(\w+))?(?:>(\w+))?/.exec(word)!;
        if (version === undefined) resources.delete(key);
        else resources.set(key, { name, version, children: child ? [child] : [], clusters: cluster ? [cluster] : [], bytes: Buffer.of() });
      }
      const ofKind = (kind: string) => new Map([...resources].filter(([key]) => key.startsWith(kind)).map(([, one]) => [one.name, one]));
      session.update(Object.fromEntries(KINDS.map((kind) => [kind, ofKind(kind)])) as unknown as EncodedResources);
      flush();
    },
    ask: ([kind = '', ...words]) =>
      receive(kind, {
        subscribe: words.filter((word) => !/[-@]/.test(word)),
        unsubscribe: words.filter((word) => word.startsWith('-')).map((word) => word.slice(1)),
        initialVersions: Object.fromEntries(words.filter((word) => word.includes('@')).map((word) => word.split('@') as [string, string])),
      }),
    ack: (kinds) => kinds.forEach((kind) => receive(kind, { nonce: nonces.get(kind)! })),
    nack: ([kind = '']) => receive(kind, { nonce: nonces.get(kind)!, error: 'refused' }),
    retry: () => {
      session.retry();
      flush();
    },
    status: () =>
      void lines.push(
        session.isCurrent() ? 'current' : 'behind',
        ...session.rejections().map((one) => `rejected ${one.kind}: ${one.names.join(' ')}`),
      ),
  };
  return { commands, takeLines: () => lines.splice(0) };
}
