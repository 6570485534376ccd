import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import { NO_TOKEN } from '@lictor/protocol/internal';
import { TEST_SEED, volume } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { checkOf } from '../checks/testing/definitions.ts';
import { createTestAgent, serviceOf, type TestAgent } from '../local/testing/harness.ts';

const API = { token: NO_TOKEN, source: 'api' } as const;
const SERVICES = ['web', 'db'];
const CHECKS = ['x', 'y', 'z'];

/** `version` becomes the tag of a service, and the notes of a check. */
type Service = { readonly id: string; readonly version: string; readonly checkIds: readonly string[] };
type Check = { readonly id: string; readonly version: string; readonly serviceId: string };
type Files = { readonly services: readonly Service[]; readonly checks: readonly Check[] };

/** Consul's algorithm: a start or reload drops all rows, loads the files and then the stored rows, and puts the statuses back. */
class Model {
  readonly services = new Map<string, { version: string; isStored: boolean }>();
  readonly checks = new Map<string, Check & { status: string; isStored: boolean }>();

  putService({ id, version, checkIds }: Service, isStored: boolean): void {
    this.services.set(id, { version, isStored });
    for (const checkId of checkIds) this.putCheck({ id: checkId, version, serviceId: id }, isStored);
  }

  putCheck(check: Check, isStored: boolean): void {
    this.checks.set(check.id, { ...check, isStored, status: this.checks.get(check.id)?.status ?? 'critical' });
  }

  removeService(id: string): void {
    this.services.delete(id);
    for (const check of this.checks.values()) if (check.serviceId === id) this.checks.delete(check.id);
  }

  accepts({ serviceId }: Check): boolean {
    return serviceId === '' || this.services.has(serviceId);
  }

  /** Returns undefined when the files are refused. */
  load(files: Files): Model | undefined {
    const next = new Model();
    for (const service of files.services) next.putService(service, false);
    for (const [id, service] of this.services) if (service.isStored && !next.services.has(id)) next.services.set(id, service);
    if (!files.checks.every((check) => next.accepts(check))) return undefined;
    for (const check of files.checks) next.putCheck(check, false);
    for (const [id, check] of this.checks) if (check.isStored && !next.checks.has(id) && next.accepts(check)) next.putCheck(check, true);
    for (const [id, check] of next.checks) check.status = this.checks.get(id)?.status ?? 'critical';
    return next;
  }

  rows(): string[] {
    return [
      ...[...this.services].map(([id, { version }]) => [id, version].join()),
      ...[...this.checks.values()].map(({ id, version, status, serviceId }) => [id, version, status, serviceId].join()),
    ].sort();
  }
}

function rowsOf({ agent }: TestAgent): string[] {
  return [
    ...[...agent.services.list().values()].map(({ ID, Tags }) => [ID, Tags].join()),
    ...[...agent.checks.list().values()].map((row) => [row.CheckID, row.Notes, row.Status, row.ServiceID].join()),
  ].sort();
}

const defineService = ({ id, version, checkIds }: Service) =>
  serviceOf({ name: id, tags: [version], checks: checkIds.map((checkId) => ({ id: checkId, notes: version, ttl: '1h' })) });
const defineCheck = ({ id, version, serviceId }: Check) => checkOf({ name: id, notes: version, service_id: serviceId, ttl: '1h' });
const define = ({ services, checks }: Files) => ({ services: services.map(defineService), checks: checks.map(defineCheck) });

async function start(config: Partial<RuntimeConfig>): Promise<TestAgent> {
  const test = createTestAgent(config);
  onTestFinished(() => test.agent.stop());
  await test.agent.start();
  return test;
}

function reload(test: TestAgent, config: Partial<RuntimeConfig>): Promise<void> {
  test.nextConfig = { ...test.agent.config(), ...config };
  return test.agent.lifecycle.reload();
}

describe('random edits, API calls, reloads and restarts', () => {
  it.each(Array.from({ length: volume(6, 300) }, (_, at) => TEST_SEED + at))('agree with the model, with seed %d', async (seed) => {
    const random = seededRandom(seed);
    const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random.float() * items.length)] as Item;
    const some = (ids: readonly string[]): string[] => ids.filter(() => random.float() < 0.4);
    const newService = (id: string): Service => ({ id, version: pick(['v1', 'v2']), checkIds: some(CHECKS) });
    const newCheck = (id: string): Check => ({ id, version: pick(['v1', 'v2']), serviceId: pick(['', ...SERVICES]) });
    const dataDir = mkdtempSync(join(tmpdir(), 'lictor-reload-'));
    onTestFinished(() => rmSync(dataDir, { recursive: true }));
    let test = await start({ dataDir });
    let model = new Model();
    let files: Files = { services: [], checks: [] };
    const edit = async (change: Partial<Files>): Promise<void> => {
      files = { ...files, ...change };
      const [next, before] = [model.load(files), test.agent.config()];
      model = next ?? model;
      if (next !== undefined) return reload(test, define(files));
      await expect(reload(test, define(files))).rejects.toThrow('does not exist');
      expect(test.agent.config()).toBe(before);
    };
    const actions: Record<string, (service: Service, check: Check) => unknown> = {
      editServices: () => edit({ services: some(SERVICES).map(newService) }),
      editChecks: () => edit({ checks: some(CHECKS).map(newCheck) }),
      restart: async () => {
        const next = model.load(files);
        if (next === undefined) return;
        await test.agent.stop();
        [model, test] = [next, await start({ dataDir, ...define(files) })];
      },
      registerService: (service) => test.agent.services.register(defineService(service), API).then(() => model.putService(service, true)),
      deregisterService: ({ id }) => model.services.has(id) && test.agent.services.deregister(id).then(() => model.removeService(id)),
      registerCheck: (_, check) =>
        model.accepts(check) && test.agent.checks.register(defineCheck(check), API).then(() => model.putCheck(check, true)),
      deregisterCheck: (_, { id }) => model.checks.delete(id) && test.agent.checks.deregister(id),
      pass: (_, { id }) => {
        const check = model.checks.get(id);
        if (check === undefined) return;
        check.status = 'passing';
        test.agent.checks.updateTtl(id, 'passing', '');
      },
    };
    for (let step = 0; step < 100; step++) {
      const [name, act] = pick(Object.entries(actions));
      await act(newService(pick(SERVICES)), newCheck(pick(CHECKS)));
      expect(rowsOf(test), `step ${step}: ${name}`).toEqual(model.rows());
    }
  });
});

describe('a check with its own block', () => {
  it('gets the new name and tags of its service', async () => {
    const test = await start({ services: [serviceOf({ name: 'web' })], checks: [checkOf({ name: 'x', service_id: 'web', ttl: '1h' })] });
    await reload(test, { services: [serviceOf({ id: 'web', name: 'shop', tags: ['v2'] })] });
    expect(test.agent.checks.get('x')).toMatchObject({ ServiceName: 'shop', ServiceTags: ['v2'] });
  });
});

describe('the sidecars of configuration files', () => {
  const meshed = (name: string, port = 0) => serviceOf({ name, port: 1, connect: { sidecar_service: { port, check: { ttl: '1h' } } } });
  const portsOf = ({ agent }: TestAgent) =>
    Object.fromEntries([...agent.services.list()].flatMap(([id, { Kind, Port }]) => (Kind === '' ? [] : [[id, Port]])));

  it('stay as they are when a reload runs out of ports, and take over the ports of removed ones', async () => {
    const test = await start({ services: [meshed('a')], sidecarPorts: { min: 21_000, max: 21_001 } });
    await expect(reload(test, { services: [meshed('b'), meshed('c'), meshed('d')] })).rejects.toThrow('none left');
    expect(portsOf(test)).toEqual({ 'a-sidecar-proxy': 21_000 });
    await reload(test, { services: [serviceOf({ name: 'a' }), meshed('c'), meshed('d')] });
    expect(portsOf(test)).toEqual({ 'c-sidecar-proxy': 21_000, 'd-sidecar-proxy': 21_001 });
  });

  it('avoid a port that a later definition names, and return after a deregistration', async () => {
    const test = await start({ services: [meshed('a'), meshed('b', 21_000)] });
    await test.agent.services.deregister('a-sidecar-proxy');
    await reload(test, {});
    expect(portsOf(test)).toEqual({ 'a-sidecar-proxy': 21_001, 'b-sidecar-proxy': 21_000 });
  });
});
