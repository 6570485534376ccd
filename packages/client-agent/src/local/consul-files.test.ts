import { describe, expect, it } from 'vitest';
import { type ConsulFile, parseConsulFiles } from './consul-files.ts';

const ID = 'web-sidecar-proxy';
const Service = { Kind: 'connect-proxy', ID, Service: ID, Port: 21_000, Proxy: { LocalServiceAddress: '127.0.0.1' } };
const DEFAULTS = [`service:${ID}:1`, `service:${ID}:2`];

function checksOf(LocallyRegisteredAsSidecar: boolean, checkIds: readonly string[]) {
  const file = (folder: ConsulFile['folder'], json: object): ConsulFile => ({ folder, path: '', text: JSON.stringify(json) });
  const checks = checkIds.map((CheckID) => file('checks', { Check: { CheckID, ServiceID: ID } }));
  return parseConsulFiles([file('services', { Token: 't', Service, LocallyRegisteredAsSidecar }), ...checks]).checks;
}

describe("a sidecar in Consul's files", () => {
  it('gets the default checks whose files a restart of Consul has deleted, with its token', () => {
    expect(checksOf(true, [])).toMatchObject([
      { token: 't', check: { CheckID: DEFAULTS[0], ServiceID: ID }, definition: { TCP: '127.0.0.1:21000', Interval: 10_000 } },
      { token: 't', check: { CheckID: DEFAULTS[1], ServiceID: ID }, definition: { AliasService: 'web' } },
    ]);
  });

  it.each([
    ['their files', true, DEFAULTS, []],
    ['a check of its own', true, [`service:${ID}`], []],
    ['maintenance mode and a later check', true, [`_service_maintenance:${ID}`, 'later'], DEFAULTS],
    ['a registration of its own', false, [], []],
  ])('with %s', (_title, isSidecar, stored, added) => {
    expect(checksOf(isSidecar, stored).map(({ check }) => check.CheckID)).toEqual([...stored, ...added]);
  });
});
