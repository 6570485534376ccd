import { decode, intention } from '@lictor/protocol/internal';
import { expect, it } from 'vitest';
import { buildResources } from '../build.ts';
import { HTTP_MANAGER, namedConfig } from '../proto/index.ts';
import { readSnapshot } from '../testing/scenarios.ts';

const PLACEHOLDERS = { ports: Array.from({ length: 10 }, (_, at) => 23_450 + at), folder: '/etc/scenario', peerClusterId: 'peer' };

it('lists the denied callers beside the metadata of a custom HTTP chain, so that a denial drains it', () => {
  const snapshot = readSnapshot('sidecar-routes', PLACEHOLDERS);
  const chain = { metadata: { filter_metadata: { own: { team: 'shop' } } }, filters: [namedConfig('http', HTTP_MANAGER, {})] };
  const Config = { envoy_public_listener_json: JSON.stringify({ name: 'custom', filter_chains: [chain] }) };
  const Intentions = [decode(intention, { SourceName: 'batch', DestinationName: snapshot.Service, Action: 'deny' })];
  const { listeners } = buildResources({ ...snapshot, Inbound: { ...snapshot.Inbound, Protocol: 'http', Config, Intentions } });
  expect(listeners[0]?.filter_chains?.[0]?.metadata?.filter_metadata).toEqual({ own: { team: 'shop' }, lictor: { denied: ['batch'] } });
});
