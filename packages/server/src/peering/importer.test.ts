import { assert, decode } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { exportedInstance } from '../fsm/catalog/imported.ts';
import { applyPeeringCommand } from '../fsm/commands/peering.ts';
import type { ClusterIdentity } from '../state/tables/peerings.ts';
import { readOwnIdentity } from './context.ts';
import { BATCH_SIZE, MAX_INSTANCES_PER_SERVICE, MAX_MESSAGE_BYTES, MAX_SERVICES, SILENCE_TIMEOUT_MS } from './limits.ts';
import type { PeeringMessage } from './messages.ts';
import { PeeringStream } from './stream.ts';
import { type TestPeer, TestPeers } from './testing/clusters.ts';
import { parsePeeringToken, type PeeringToken } from './token.ts';

let peers: TestPeers;
let east: TestPeer;
let token: PeeringToken;

beforeEach(async () => {
  peers = new TestPeers();
  east = await peers.add('east');
  token = parsePeeringToken(await east.tokenFor('west'));
});
afterEach(() => peers.stop());

/** The test plays the dialling cluster. */
async function greet(message: PeeringMessage): Promise<{ readonly stream: PeeringStream; readonly answer: PeeringMessage }> {
  const stream = new PeeringStream(peers.dial('east:8503'), peers.clock, new AbortController().signal);
  await stream.send(message);
  return { stream, answer: await stream.receive() };
}

async function exchange(claims: Partial<ClusterIdentity> = {}): Promise<PeeringMessage> {
  const cluster = { ...token.cluster, TrustDomain: 'west.consul', Datacenter: 'west', ...claims };
  return (await greet({ type: 'exchange', peerId: token.acceptor.PeerID, secret: token.secret.reveal(), cluster })).answer;
}

const OFFER = { Service: 'web', Consumer: 'east', Protocol: 'tcp', Identities: ['web'] };
const INSTANCE = decode(exportedInstance, {
  Node: { Node: 'n' },
  ID: 'web',
  Port: 1,
  Weights: { Passing: 1, Warning: 1 },
  Status: 'passing',
});
const offer = (fields = {}) => ({ type: 'service', offer: { ...OFFER, ...fields }, keys: [] });
const instances = (...all: readonly object[]) => ({
  type: 'instances',
  service: 'web',
  instances: all.map((fields) => ({ ...INSTANCE, ...fields })),
});

/** Opens a stream, offers `web`, and sends the messages. */
async function send(...messages: readonly unknown[]): Promise<void> {
  const exchanged = await exchange();
  assert(exchanged.type === 'exchanged', 'the secret was refused');
  const { stream } = await greet({ type: 'open', peerId: token.acceptor.PeerID, secret: exchanged.secret });
  const sendAll = async (): Promise<void> => {
    for (const message of [{ type: 'exports', services: ['web'] }, offer(), ...messages]) await stream.send(message as PeeringMessage);
  };
  sendAll().catch(() => undefined);
}

async function expectFailure(reason: string): Promise<void> {
  await peers.until(async () => (await east.stateOf('west')) === 'FAILING');
  expect(JSON.stringify(east.server.logger)).toContain(reason);
}

describe('a dialling cluster', () => {
  it('cannot claim a variant of our trust domain, or that of another peer', async () => {
    const north = await peers.add('north');
    await peers.connect(east, north);
    const own = token.cluster.TrustDomain;
    for (const TrustDomain of [own.toUpperCase(), `x.${own}`, readOwnIdentity(north.server.store.reader(), 'north').TrustDomain]) {
      expect(await exchange({ TrustDomain })).toMatchObject({ type: 'refused' });
    }
    expect(await exchange()).toMatchObject({ type: 'exchanged' });
  });

  it.each([
    ['its own', 1],
    ['our', 0],
  ])('with %s trust domain gives proxies %i trust bundles', async (whose, count) => {
    await east.export('west', 'web');
    expect(await exchange(whose === 'our' ? { TrustDomain: token.cluster.TrustDomain } : {})).toMatchObject({ type: 'exchanged' });
    expect((await east.call('Peering.TrustBundles', { service: 'web' })).value).toHaveLength(count);
    expect((await east.call('Peering.Routes', {})).value.TrustBundles).toHaveLength(count);
  });

  it('opens no stream with an empty secret or with that of the token', async () => {
    for (const secret of ['', token.secret.reveal()]) {
      expect((await greet({ type: 'open', peerId: token.acceptor.PeerID, secret })).answer).toMatchObject({ type: 'refused' });
    }
    await exchange();
    const again = {
      type: 'exchange',
      peerId: token.acceptor.PeerID,
      secret: '',
      cluster: { ...token.cluster, TrustDomain: 'x.consul' },
    } as const;
    expect((await greet(again)).answer).toMatchObject({ type: 'refused' });
  });
});

describe('the stream of a peer', () => {
  it('may have types and fields of later versions, and cannot set what is ours (CVE-2021-38698)', async () => {
    await send(
      { type: 'later' },
      instances({ Kind: 'mesh-gateway', PeerName: '', Service: 'db', Node: { ...INSTANCE.Node, Datacenter: 'east' } }),
    );
    await peers.until(async () => expect(await east.instances('west', 'web')).toEqual(['web passing']));
    const { value } = await east.call('Health.ServiceNodes', { peer: 'west', service: 'web' });
    expect(value).toMatchObject([{ Node: { Datacenter: 'west' }, Service: { Kind: '', PeerName: 'west', Service: 'web' } }]);
    expect(await east.instances('', 'web')).toEqual([]);
  });

  it.each<[string, unknown, string]>([
    ['a number', 7, 'no type'],
    ['a huge message', { type: 'later', filler: 'x'.repeat(MAX_MESSAGE_BYTES) }, 'too large'],
    ['a second greeting', { type: 'open' }, 'on an open stream'],
    ['too many services', { type: 'exports', services: Array(MAX_SERVICES + 1).fill('a') }, 'over its limit'],
    ['a separator in a name', { type: 'exports', services: ['a\0b'] }, 'invalid service name'],
    ['no roots', { type: 'cluster', roots: [] }, 'invalid list of roots'],
    ['a broken root', { type: 'cluster', roots: ['-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n'] }, 'invalid root'],
    ['a path as an address', { type: 'cluster', addresses: ['a/b:1'] }, 'invalid list of server addresses'],
    ['a service that it has not listed', offer({ Service: 'db' }), 'invalid service'],
    ['a pattern as an identity', offer({ Identities: ['.*'] }), 'invalid service'],
    ['a server name of its own making', offer({ Consumer: 'dc1.internal' }), 'invalid service'],
    ['instances without an offer', { ...instances({}), service: 'db' }, 'invalid instance'],
    ['a huge instance', instances({ Tags: ['x'.repeat(30_000)] }), 'invalid instance'],
    ['a gateway without a host', instances({ IsGateway: true, Address: 'a b' }), 'invalid instance'],
    ['a weight beyond its range', instances({ Weights: { Passing: 2 ** 40, Warning: 1 } }), 'invalid instance'],
  ])('ends at %s', async (_what, message, reason) => {
    await send(message);
    await expectFailure(reason);
    expect((await east.call('Catalog.ListNodes', { peer: 'west' })).value).toEqual([]);
  });

  it('ends at too many instances of a service', async () => {
    const batch = (first: number) => instances(...Array.from({ length: BATCH_SIZE }, (_, at) => ({ ID: `${first}-${at}` })));
    await send(...Array.from({ length: MAX_INSTANCES_PER_SERVICE / BATCH_SIZE + 1 }, (_, at) => batch(at)));
    await expectFailure('invalid number of instances');
  });

  it('cannot take up more of the state than its limit', () => {
    const body = { id: token.acceptor.PeerID, service: 'web', offer: OFFER, instances: [INSTANCE] };
    const importWithin = (maxSize: number) => () =>
      east.server.store.rehearse((txn) => applyPeeringCommand(txn, 'peering.import', { ...body, maxSize }));
    expect(importWithin(2000)).not.toThrow();
    expect(importWithin(1000)).toThrow('at most 1000 bytes');
  });

  it('ends without heartbeats, and lasts with them', async () => {
    await peers.connect(east, await peers.add('north'));
    await send();
    const before = await east.peering('north');
    await peers.clock.advance(2 * SILENCE_TIMEOUT_MS);
    await expectFailure('has not answered for 120 s');
    expect(await east.peering('north')).toMatchObject({ State: 'ACTIVE', ModifyIndex: before?.ModifyIndex });
  });
});
