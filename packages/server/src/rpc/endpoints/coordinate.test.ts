import { silentLogger } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { COORDINATE_BATCH_UPDATE } from '../../fsm/commands/catalog.ts';
import { CoordinateBatch } from '../../leader/coordinate-batch.ts';
import { createEndpointHarness, type EndpointHarness, registration } from '../../testing/endpoints.ts';
import { createTestServer } from '../../testing/server.ts';
import { catalogWrites } from './catalog.ts';
import { coordinateReads, createCoordinateWrites } from './coordinate.ts';

const BATCH_PERIOD_MS = 5000;
const ORIGIN = { Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 1.5, Adjustment: 0, Height: 1e-5 };

let server: EndpointHarness;
let clock: FakeClock;
let batch: CoordinateBatch;
let proposals: number;

beforeEach(async () => {
  server = createEndpointHarness();
  clock = new FakeClock();
  proposals = 0;
  batch = new CoordinateBatch({
    periodMs: BATCH_PERIOD_MS,
    clock,
    logger: silentLogger,
    propose: async (type, body) => {
      proposals++;
      server.apply(type, body);
    },
  });
  batch.start();
  await server.call('Catalog.Register', catalogWrites['Catalog.Register'], registration({ Node: 'n1' }));
});

const update = (Node: string, Coord = ORIGIN): Promise<void> =>
  server.call('Coordinate.Update', createCoordinateWrites(batch)['Coordinate.Update'], { Node, Segment: '', Partition: '', Coord });
const nodes = () => server.read('Coordinate.ListNodes', coordinateReads['Coordinate.ListNodes'], {}).value;
const passPeriod = (): Promise<void> => clock.advance(BATCH_PERIOD_MS);

describe('coordinate updates', () => {
  it('are written in batches with only the newest one of each node', async () => {
    await update('n1', { ...ORIGIN, Height: 1 });
    await update('N1');
    expect(nodes()).toEqual([]);
    await passPeriod();
    expect(proposals).toBe(1);
    expect(nodes()).toMatchObject([{ Node: 'n1', Segment: '', Coord: ORIGIN }]);
    await passPeriod();
    expect(proposals).toBe(1);
  });

  it('are dropped for unknown nodes and removed with their node', async () => {
    await update('n1');
    await update('gone');
    await passPeriod();
    expect(nodes()).toHaveLength(1);
    const Deregister = { Node: 'n1', ServiceID: '', CheckID: '', Datacenter: '', Namespace: '', Partition: '' };
    await server.call('Catalog.Deregister', catalogWrites['Catalog.Deregister'], Deregister);
    expect(nodes()).toEqual([]);
  });

  it('are rejected with a wrong number of dimensions or invalid numbers', async () => {
    await expect(update('n1', { ...ORIGIN, Vec: [0] })).rejects.toThrow('incompatible coordinate');
    await expect(update('n1', { ...ORIGIN, Height: Number.NaN })).rejects.toThrow('invalid coordinate');
  });

  it('are buffered up to a limit', async () => {
    for (let node = 0; node < 5000; node++) batch.add({ Node: `n${node}`, Segment: '', Coord: ORIGIN });
    await passPeriod();
    await passPeriod();
    expect(proposals).toBeLessThanOrEqual(5);
  });

  it('are not written after leadership was lost', async () => {
    await update('n1');
    batch.stop();
    await passPeriod();
    expect(proposals).toBe(0);
  });
});

describe('Coordinate.Node', () => {
  it('returns an empty list for a node without coordinates', () => {
    expect(server.read('Coordinate.Node', coordinateReads['Coordinate.Node'], { node: 'n1' }).value).toEqual([]);
  });
});

it('sorts a repeated query by the current coordinates, which wake no blocked caller', async ({ onTestFinished }) => {
  const leader = await createTestServer({ connectEnabled: false });
  onTestFinished(() => leader.stop());
  const { port } = leader;
  const move = (Node: string, Height: number) => {
    const body = { updates: [{ Node, Segment: '', Coord: { ...ORIGIN, Height } }] };
    return leader.consensus.propose({ type: COORDINATE_BATCH_UPDATE, version: 1, timeMs: 0, body });
  };
  const read = async (query = {}) => {
    const reply = await port.call('Catalog.ServiceNodes', { service: 'web', near: 'a' }, { query, wantsValidity: true });
    return { ...reply, order: reply.value.map(({ node }) => node.Node).join('') };
  };
  for (const Node of 'abc') {
    await port.call('Catalog.Register', registration({ Node, Service: { Service: 'web' } }));
    await move(Node, 1);
  }
  await read();
  const cached = await read();
  const blocked = read({ minIndex: cached.meta.index, maxWaitMs: 1000 });
  await move('b', 2);
  expect([cached.order, cached.validity?.holds(), (await read()).order]).toEqual(['abc', false, 'acb']);
  await move('c', 3);
  await leader.clock.advance(2000);
  expect(await blocked).toMatchObject({ order: 'abc', meta: { index: cached.meta.index } });
});
