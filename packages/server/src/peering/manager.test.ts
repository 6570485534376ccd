import { randomInteger, seededRandom } from '@lictor/base';
import { allowAll } from '@lictor/mesh/internal';
import { decode, preparedQueryDefinition } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { encodeSnapshot } from '../fsm/snapshot/encode.ts';
import { contextOfPeer } from '../queries/peer-view.ts';
import { ALL_TABLES } from '../state/tables/index.ts';
import { peeringSecretsTable } from '../state/tables/peerings.ts';
import { CANARY_EXECUTION } from '../testing/canary-state.ts';
import { type TestPeer, TestPeers } from './testing/clusters.ts';
import { parsePeeringToken } from './token.ts';

let peers: TestPeers;
let east: TestPeer;
let west: TestPeer;

beforeEach(async () => {
  peers = new TestPeers();
  [east, west] = [await peers.add('east'), await peers.add('west')];
});
afterEach(() => peers.stop());

const untilStates = (ofEast: string | undefined, ofWest: string | undefined) =>
  peers.until(async () => expect([await east.stateOf('west'), await west.stateOf('east')]).toEqual([ofEast, ofWest]));
const untilImported = (service: string, ...instances: readonly string[]) =>
  peers.until(async () => expect(await west.instances('east', service)).toEqual(instances));

async function shareWeb(): Promise<void> {
  await east.register({ Service: 'web' });
  await east.export('west', 'web');
  await peers.connect(east, west);
  await untilImported('web', 'web passing');
}

describe('a peering token', () => {
  it('leads from PENDING and ESTABLISHING to ACTIVE, and works once', async () => {
    const token = await east.tokenFor('west');
    await west.establish('east', token);
    await untilStates('PENDING', 'ESTABLISHING');
    await untilStates('ACTIVE', 'ACTIVE');
    const north = await peers.add('north');
    await expect(north.establish('east', token)).rejects.toThrow('a new peering token must be generated');
    expect([await north.stateOf('east'), await west.stateOf('east')]).toEqual([undefined, 'ACTIVE']);
    peers.cut()();
    await west.call('Peering.Delete', { name: 'east' });
    await peers.until(async () => (await west.peering('east')) === null);
    await expect(west.establish('east', token)).rejects.toThrow('a new peering token must be generated');
  });

  it('can be used again by the same cluster, and by no other, when the answer of the peer was lost', async () => {
    const [token, north] = [await east.tokenFor('west'), await peers.add('north')];
    peers.losesAnswers = true;
    let failure: unknown;
    west.establish('east', token).catch((error: unknown) => (failure = error));
    await peers.until(() => expect(String(failure)).toContain('failed to exchange peering secret'));
    peers.losesAnswers = false;
    await expect(north.establish('east', token)).rejects.toThrow('a new peering token must be generated');
    await west.establish('east', token);
    await untilStates('ACTIVE', 'ACTIVE');
  });

  it('changes nothing when a request that has succeeded is repeated', async () => {
    const token = await east.tokenFor('west');
    await west.establish('east', token);
    await untilStates('ACTIVE', 'ACTIVE');
    const before = await west.peering('east');
    await west.establish('east', token);
    expect(await west.peering('east')).toEqual({ ...before, ModifyIndex: expect.any(Number) });
  });

  it('can be repeated after an attempt with an outdated one', async () => {
    const [outdated, token] = [await east.tokenFor('west'), await east.tokenFor('west')];
    await west.establish('east', token);
    await untilStates('ACTIVE', 'ACTIVE');
    await expect(west.establish('east', outdated)).rejects.toThrow('invalid peering establishment secret');
    await untilStates('ACTIVE', 'ACTIVE');
    await west.establish('east', token);
  });

  it('admits only one of two clusters that use it at the same time', async () => {
    const [token, north] = [await east.tokenFor('west'), await peers.add('north')];
    const outcomes = await Promise.allSettled([west.establish('east', token), north.establish('east', token)]);
    expect(outcomes.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  });

  it('replaces earlier tokens, and when it is used the stream secret', async () => {
    await peers.connect(east, west);
    const [first, second, north] = [await east.tokenFor('west'), await east.tokenFor('west'), await peers.add('north')];
    await expect(north.establish('east', first)).rejects.toThrow('invalid peering establishment secret');
    await north.establish('east', second);
    await untilStates('ACTIVE', 'FAILING');
    expect((await east.peering('west'))?.Remote.Datacenter).toBe('north');
  });

  it('leaves no secret in the state of the accepting cluster, nor in an answer or a log', async () => {
    const token = await east.tokenFor('west');
    const stateOfEast = (): string => Buffer.concat([...encodeSnapshot(east.server.store.snapshot())]).toString();
    const before = stateOfEast();
    await west.establish('east', token);
    await untilStates('ACTIVE', 'ACTIVE');
    const [secrets] = west.server.store.reader().scan(peeringSecretsTable);
    const visible = JSON.stringify([before, stateOfEast(), await west.peering('east'), east.server.logger, west.server.logger]);
    expect(visible).toContain('the stream to a peer is open');
    for (const secret of [parsePeeringToken(token).secret.reveal(), secrets?.Stream ?? '']) expect(visible).not.toContain(secret);
  });

  it('is refused by its own cluster, for a second peering of two clusters, and for the other direction', async () => {
    await expect(east.establish('self', await east.tokenFor('other'))).rejects.toThrow('within the same cluster');
    await peers.connect(east, west);
    await expect(west.establish('again', await east.tokenFor('other'))).rejects.toThrow('another peering has the trust domain');
    await expect(west.tokenFor('east')).rejects.toThrow('there is already an established peering');
  });

  it('needs a valid name, the feature level, the mesh and peering.enabled', async () => {
    await expect(east.tokenFor('West.')).rejects.toThrow('is not a valid peer name');
    await expect((await peers.add('old', { featureLevel: 2 })).tokenFor('west')).rejects.toThrow('once all servers run');
    await expect((await peers.add('plain', { connectEnabled: false })).tokenFor('west')).rejects.toThrow('connect.enabled');
    await expect((await peers.add('off', { peeringEnabled: false })).tokenFor('west')).rejects.toThrow('peering must be enabled');
  });

  it('leaves nothing behind when the peer cannot be reached', async () => {
    peers.cut();
    let failure: unknown;
    west.establish('east', await east.tokenFor('west')).catch((error: unknown) => (failure = error));
    await peers.until(() => expect(String(failure)).toContain('cannot be reached: east:8503'));
    expect(await west.peering('east')).toBeNull();
  });
});

describe('exported services', () => {
  it('travel both ways with their health and without the output of checks, and only to their consumers', async () => {
    await east.register({ Service: 'hidden' });
    await west.register({ Service: 'db' }, 'warning');
    await west.export('east', '*');
    await shareWeb();
    await peers.until(async () => expect(await east.instances('west', 'db')).toEqual(['db warning']));
    expect((await west.peering('east'))?.StreamStatus).toMatchObject({ ImportedServices: ['web'], ExportedServices: ['db'] });
    expect((await west.call('Catalog.ListServices', { peer: 'east' })).value).toEqual({ web: [] });
    expect((await west.call('Health.NodeChecks', { peer: 'east', node: 'n' })).value).toMatchObject([
      { CheckID: 'web:overall-check', Output: '' },
    ]);
    await east.export('north', 'web');
    await untilImported('web');
  });

  it('become equal to those of the exporter after random changes and lost streams', async () => {
    await peers.connect(east, west);
    const random = seededRandom(7);
    const pick = (...items: readonly string[]): string => items[randomInteger(random, items.length)] ?? '';
    for (let round = 0; round < 12; round++) {
      const exported = pick('*', 'a', 'b');
      await east.export('west', exported);
      for (let step = 0; step < 60; step++) {
        const [ID, chance] = [`i${randomInteger(random, 150)}`, random.float()];
        if (chance < 0.6) await east.register({ ID, Service: pick('a', 'b') }, pick('passing', 'warning', 'critical'));
        else if (chance < 0.75) await east.deregister(ID);
        else if (chance < 0.99) await peers.clock.advance(randomInteger(random, 200));
        else peers.cut()();
      }
      for (const name of ['a', 'b'])
        await untilImported(name, ...(exported === '*' || exported === name ? await east.instances('', name) : []));
    }
  });

  it('stay while the stream is lost, and cost no entries of the log when it is back', async () => {
    await shareWeb();
    const heal = peers.cut();
    await untilStates('FAILING', 'FAILING');
    expect(await west.instances('east', 'web')).toEqual(['web passing']);
    const before = west.server.store.appliedIndex;
    heal();
    await untilStates('ACTIVE', 'ACTIVE');
    await east.register({ Service: 'web' }, 'critical');
    await untilImported('web', 'web critical');
    expect(west.server.store.appliedIndex - before).toBeLessThanOrEqual(2);
  });

  it('go on after both clusters were restored from backups', async () => {
    await shareWeb();
    for (const cluster of [east, west])
      await cluster.call('Snapshot.Restore', { archive: (await cluster.call('Snapshot.Save', {})).value });
    await east.register({ Service: 'web' }, 'warning');
    await untilImported('web', 'web warning');
  });

  it('leave out an instance that the peer would refuse', async () => {
    await east.register({ Service: 'web', ID: 'x'.repeat(300) });
    await shareWeb();
    expect(JSON.stringify(east.server.logger)).toContain('beyond the limits of peering');
  });

  it('are called at the WAN addresses of mesh gateways, with the identities that their chain leads to', async () => {
    await east.register({ Service: 'gw', Kind: 'mesh-gateway', Port: 1, TaggedAddresses: { wan: { Address: '192.0.2.1', Port: 443 } } });
    await east.call('ConfigEntry.Apply', { entry: { Kind: 'service-resolver', Name: 'web', Redirect: { Service: 'next' } } });
    await shareWeb();
    const SNI = `web.default.default.west.external.${(await east.call('ConnectCA.Roots', {})).value.TrustDomain}`;
    const { value } = await west.call('Peering.ImportedService', { peer: 'east', service: 'web' });
    expect(value).toMatchObject({ SNI, Protocol: 'tcp', Identities: ['web', 'next'], VirtualIP: '240.0.0.1' });
    expect((await west.call('Peering.Routes', {})).value.Passthroughs).toEqual([{ SNI, Addresses: ['192.0.2.1:443'] }]);
    const trusted = async (service: string) => (await east.call('Peering.TrustBundles', { service })).value.map(({ PeerName }) => PeerName);
    expect([await trusted('web'), await trusted('next'), await trusted('other')]).toEqual([['west'], ['west'], []]);
  });

  it('answer prepared queries that fail over to the peer', async () => {
    await shareWeb();
    const Service = { Service: 'web', Failover: { Targets: [{ Peer: 'north' }, { Peer: 'east' }] } };
    await west.call('PreparedQuery.Create', decode(preparedQueryDefinition, { Name: 'q', Service }));
    const { value } = await west.call('PreparedQuery.Execute', { ...CANARY_EXECUTION, idOrName: 'q' });
    expect(value).toMatchObject({ PeerName: 'east', Datacenter: '', Failovers: 2, Nodes: [{ Service: { ID: 'web' } }] });
  });

  it('are not shown by a rule for the local service with the same name (CVE-2022-3920)', () => {
    const mayRead = (writesAny: boolean, readsAll: boolean): boolean => {
      const authorizer = { ...allowAll, allowsAny: () => writesAny, allowsPrefix: () => readsAll };
      return contextOfPeer({ authorizer, datacenter: 'west', noteFiltered: () => undefined }, 'east').authorizer.allows(
        'service',
        'web',
        'read',
      );
    };
    expect([mayRead(false, false), mayRead(true, false), mayRead(false, true)]).toEqual([false, true, true]);
  });
});

describe('a deleted peering', () => {
  const leftovers = ({ server }: TestPeer): readonly string[] =>
    ALL_TABLES.filter((table) => /^(imported-|peering-|virtual-ips)/.test(table.name) && server.store.reader().count(table) > 0).map(
      ({ name }) => name,
    );

  it('is terminated in the peer, leaves nothing on either side, and can be made anew', async () => {
    await shareWeb();
    await west.call('Peering.Delete', { name: 'east' });
    expect(await west.peering('east')).toMatchObject({ State: 'DELETING' });
    expect(leftovers(west)).not.toContain('peering-trust-bundles');
    await untilStates('TERMINATED', undefined);
    expect([leftovers(east), leftovers(west)]).toEqual([[], []]);
    await shareWeb();
  });

  it('is terminated in a dialler that was away', async () => {
    await shareWeb();
    const heal = peers.cut();
    await east.call('Peering.Delete', { name: 'west' });
    await untilStates(undefined, 'FAILING');
    heal();
    await untilStates(undefined, 'TERMINATED');
    await peers.until(() => expect(leftovers(west)).toEqual([]));
    await shareWeb();
  });
});

it("the leader's certificate for peers is replaced when it was issued by a clock that was ahead", async () => {
  const { ServerName } = parsePeeringToken(await east.tokenFor('west')).acceptor;
  const shown = () => east.server.peering?.secureContextFor(ServerName);
  await peers.until(() => shown() !== undefined);
  for (const days of [2, -2]) {
    const before = shown();
    peers.clock.jumpWallClock(days * 24 * 3_600_000);
    await expect.poll(() => peers.clock.advance(1000).then(() => shown() !== before)).toBe(true);
  }
});
