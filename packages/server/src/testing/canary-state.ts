import {
  decode,
  intentionRequest,
  preparedQueryDefinition,
  type PreparedQueryExecuteRequest,
  type ServerRpc,
  sessionCreateRequest,
} from '@lictor/protocol/internal';
import { registration } from './endpoints.ts';
import type { TestServer } from './server.ts';

/** The name of everything that `populate` creates, so that a test finds it in any answer. */
export const CANARY = 'canary';
/** Longer than the period in which coordinates are written in batches. */
const BATCH_PERIOD_MS = 5000;

export const CANARY_EXECUTION: PreparedQueryExecuteRequest = {
  idOrName: CANARY,
  limit: 0,
  connect: false,
  near: '',
  ip: '',
  agent: { node: CANARY, datacenter: 'dc1', segment: '' },
};
export const CANARY_QUERY = decode(preparedQueryDefinition, { Name: CANARY, Token: '', Service: { Service: CANARY, Tags: [CANARY] } });

/** Ids that the server generated, to replace the placeholders in the rows. */
export interface CanaryIds {
  readonly 'Session.Get': string;
  readonly 'Intention.Get': string;
  readonly 'PreparedQuery.Get': string;
}

/** Creates a node with a service and a check, a key, config entries, a session, an intention and a prepared query. */
export async function populate({ port, clock }: Pick<TestServer, 'clock'> & { readonly port: ServerRpc }): Promise<CanaryIds> {
  const instance = {
    ID: CANARY,
    Service: CANARY,
    Tags: [CANARY],
    Meta: { secret: CANARY },
    Port: 1,
    Connect: { Native: true },
    Address: '10.0.0.2',
  };
  const Check = { CheckID: CANARY, Name: CANARY, Status: 'passing', Output: CANARY, ServiceID: CANARY };
  await port.call('Catalog.Register', registration({ Node: CANARY, NodeMeta: { canary: CANARY }, Service: instance, Check }));
  await port.call('KVS.Apply', {
    operation: 'set',
    entry: { Key: CANARY, Value: Buffer.from(CANARY), Flags: 0, Session: '', ModifyIndex: 0 },
  });
  await port.call('ConfigEntry.Apply', { entry: { Kind: 'service-defaults', Name: CANARY, Protocol: 'http', Meta: { secret: CANARY } } });
  await port.call('ConfigEntry.Apply', { entry: { Kind: 'terminating-gateway', Name: CANARY, Services: [{ Name: CANARY, SNI: CANARY }] } });
  await port.call('ConfigEntry.Apply', {
    entry: { Kind: 'service-intentions', Name: CANARY, Sources: [{ Name: CANARY, Action: 'allow', Description: CANARY }] },
  });
  const Coord = { Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 1, Adjustment: 0, Height: 0 };
  await port.call('Coordinate.Update', { Node: CANARY, Segment: '', Partition: '', Coord });
  await clock.advance(BATCH_PERIOD_MS);
  const session = decode(sessionCreateRequest, { Node: CANARY, Name: CANARY, NodeChecks: [] });
  const intention = decode(intentionRequest, { SourceName: CANARY, DestinationName: `${CANARY}-2`, Action: 'allow' });
  return {
    'Session.Get': (await port.call('Session.Create', session)).value,
    'Intention.Get': (await port.call('Intention.Create', intention)).value,
    'PreparedQuery.Get': (await port.call('PreparedQuery.Create', CANARY_QUERY)).value,
  };
}
