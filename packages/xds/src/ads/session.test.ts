import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { runTranscript, runTranscriptFile, type TranscriptCommands } from '@lictor/test-kit';
import { describe, expect, it } from 'vitest';
import { RESOURCE_TYPES, type ResourceKind } from '../proto/index.ts';
import { AdsSession } from './session.ts';
import type { AdsRequest, AdsVariant, EncodedResource, EncodedResources } from './types.ts';

const TESTDATA = join(import.meta.dirname, 'testdata');
const KINDS = Object.keys(RESOURCE_TYPES) as ResourceKind[];
const REQUEST: AdsRequest = { kind: 'endpoints', subscribe: [], unsubscribe: [], initialVersions: {}, nonce: '', error: undefined };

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
});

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
