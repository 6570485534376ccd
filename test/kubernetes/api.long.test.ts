import { FakeClock } from '@lictor/base/testing';
import { contend, isConflict, type KubeApi, KubeError, LEASES, resourceType, SECRETS } from '@lictor/kubernetes/internal/testing';
import { describe, expect, it } from 'vitest';
import { hasKubernetes, Rig } from './support/rig.ts';

/** Returns the API with some methods replaced. */
function overriding(kube: KubeApi, methods: Partial<KubeApi>): KubeApi {
  return new Proxy(kube, { get: (target, name: keyof KubeApi) => methods[name] ?? target[name].bind(target) });
}

describe.runIf(hasKubernetes())("the client of Kubernetes' API", () => {
  const rig = new Rig();

  it('reads and writes objects, and passes on the explanation of a refusal', async () => {
    const { kube } = rig;
    const metadata = { namespace: await rig.namespace(), name: 'a' };
    const first = await kube.create(SECRETS, { metadata, data: { x: 'MQ==' } });
    await kube.patch(SECRETS, metadata, { data: { y: 'Mg==' } });
    await expect(kube.replace(SECRETS, first)).rejects.toSatisfy(isConflict);
    await kube.apply(SECRETS, { metadata, data: { z: 'Mw==' } });
    expect(Object.keys((await kube.get(SECRETS, metadata))?.data ?? {})).toEqual(['x', 'y', 'z']);
    await expect(kube.create(SECRETS, { metadata: { ...metadata, name: 'A B' } })).rejects.toThrow('metadata.name: Invalid value');
    await kube.delete(SECRETS, metadata);
    await kube.delete(SECRETS, metadata);
    expect(await kube.get(SECRETS, metadata)).toBeUndefined();
    expect([await kube.serves(SECRETS), await kube.serves(resourceType('example.com/v1', 'Thing'))]).toEqual([true, false]);
  });

  it('follows several pages of objects, and catches up after its watch has expired', async () => {
    const namespace = await rig.namespace();
    await Promise.all(Array.from({ length: 130 }, (_, at) => rig.kube.create(SECRETS, { metadata: { namespace, name: `s${at}` } })));
    const expired = Promise.withResolvers<void>();
    let watches = 0;
    const watch: KubeApi['watch'] = async (type, selection, version, events) => {
      if (++watches > 1) return rig.kube.watch(type, selection, version, events);
      void expired.promise.then(() => events.onEnd(new KubeError(410, 'too old resource version')));
      return new AbortController();
    };
    const secrets = rig.context({}, { kube: overriding(rig.kube, { watch }) }).informers.of(SECRETS, { namespace });
    await secrets.synced;
    expect(secrets.list(namespace)).toHaveLength(130);
    const deleted: string[] = [];
    secrets.onChange((current, _, key) => void (current === undefined && deleted.push(key)));
    await rig.kube.delete(SECRETS, { namespace, name: 's1' });
    expired.resolve();
    await expect.poll(() => deleted).toEqual([`${namespace}/s1`]);
    await rig.kube.patch(SECRETS, { namespace, name: 's2' }, { data: { x: 'MQ==' } });
    await expect.poll(() => secrets.get({ namespace, name: 's2' })?.data).toEqual({ x: 'MQ==' });
  });

  it('starts to follow objects when the API server comes back', async () => {
    let failures = 2;
    const list: KubeApi['list'] = (...args) => (failures-- > 0 ? Promise.reject(new Error('down')) : rig.kube.list(...args));
    await rig.context({}, { kube: overriding(rig.kube, { list }) }).informers.of(SECRETS).synced;
    expect(failures).toBe(-1);
  });

  it('records a problem once', async () => {
    const namespace = await rig.namespace();
    const secret = await rig.kube.create(SECRETS, { metadata: { namespace, name: 'a' } });
    const { events, log } = rig.context();
    events.warn(SECRETS, secret, 'Empty', 'data has no key');
    events.warn(SECRETS, secret, 'Empty', 'data has no key');
    await expect.poll(() => rig.eventsOf(namespace, 'a')).toEqual(['Empty: data has no key']);
    expect(log.lines).toHaveLength(1);
  });

  it('gives a lease to one process, and to another when that one stops or is cut off', async () => {
    const lease = { namespace: await rig.namespace(), name: 'leader' };
    const clock = new FakeClock();
    const terms = new Map<string, AbortSignal>();
    const cutOff = new Set<string>();
    const start = (identity: string) => {
      const get: KubeApi['get'] = (...args) => (cutOff.has(identity) ? Promise.reject(new Error('down')) : rig.kube.get(...args));
      const context = rig.context({}, { clock, kube: overriding(rig.kube, { get }) });
      return { context, ended: contend({ ...lease, identity }, context, (term) => terms.set(identity, term)) };
    };
    const leaders = async (): Promise<string[]> => {
      await clock.advance(250);
      const leading = [...terms].filter(([, term]) => !term.aborted).map(([identity]) => identity);
      if (leading.length > 1) overlaps.push(leading);
      return leading;
    };
    const overlaps: string[][] = [];
    start('a');
    await expect.poll(leaders).toEqual(['a']);
    const second = start('b');
    cutOff.add('a');
    await expect.poll(leaders, { interval: 10 }).toEqual(['b']);
    second.context.stop();
    await second.ended;
    expect((await rig.kube.get(LEASES, lease))?.spec?.holderIdentity).toBeUndefined();
    expect(overlaps).toEqual([]);
  });
});
