import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '@lictor/base/testing';
import {
  followResources,
  portProtocolsOf,
  type Resource,
  RESOURCE_KINDS,
  type ResourceKind,
  resourceType,
  SECRETS,
  SERVICES,
} from '@lictor/kubernetes/internal/testing';
import type { LictorClient } from '@lictor/sdk';
import { type LocalCluster, startCluster } from '@lictor/testing/cluster';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { BIN } from '../support/control-plane.ts';
import { ROOT } from '../support/process.ts';
import { hasKubernetes, Rig, type TestContext } from './support/rig.ts';

const PREFIX = 'consul.hashicorp.com/';
const OF_CONSUL_K8S = { 'external-source': 'kubernetes', [`${PREFIX}source-datacenter`]: 'dc1' };
const WEBHOOKS = resourceType('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration');

describe.runIf(hasKubernetes())('the custom resources', () => {
  const rig = new Rig();
  const typeOf = (kind: string): ResourceKind => RESOURCE_KINDS.find((type) => type.kind === kind)!;
  const servers = (): LictorClient => rig.cluster.agent.client;

  async function run(program: string, args: readonly string[], input = ''): Promise<string> {
    const running = promisify(execFile)(join(BIN, program), args, { env: { KUBECONFIG: rig.kubeconfig, HOME: rig.plane.folder } });
    running.child.stdin?.end(input);
    return (await running).stdout;
  }

  /** Applies the objects of one kind from the chart. */
  async function install(kind: string): Promise<void> {
    const chart = await run('helm', ['template', 'lictor', join(ROOT, 'deploy/helm/lictor'), '--namespace', 'lictor']);
    const documents = chart.split(/^---$/m).filter((text) => text.includes(`\nkind: ${kind}\n`));
    await run('kubectl', ['apply', '--server-side', '--validate=false', '-f', '-'], documents.join('---'));
  }

  function control(values: object = {}, client = servers()): TestContext {
    const context = rig.context(values, { servers: client });
    followResources(context).catch((error: unknown) => expect(context.signal.aborted, String(error)).toBe(true));
    return context;
  }

  /** Creates a resource, and returns what the tests do with it. */
  async function create(kind: string, name: string, spec: NonNullable<Resource['spec']>, more: object = {}) {
    const type = typeOf(kind);
    const metadata = { name, ...(kind !== 'Registration' && { namespace: 'default' }), ...more };
    await rig.kube.create(type, { metadata, spec });
    const get = (): Promise<Resource | undefined> => rig.kube.get(type, metadata);
    /** Returns `True` or the reason once the status is that of the current spec. */
    const state = async (): Promise<string | undefined> => {
      const resource = await get();
      if (resource === undefined) return 'gone';
      const [synced] = resource.status?.conditions ?? [];
      return resource.status?.observedGeneration === resource.metadata.generation ? (synced?.reason ?? synced?.status) : undefined;
    };
    const patch = (changes: object): Promise<Resource> => rig.kube.patch(type, metadata, changes);
    return { get, patch, delete: () => rig.kube.delete(type, metadata), becomes: (wanted: string) => expect.poll(state).toBe(wanted) };
  }

  const entryOf = async (kind: string, name: string) => (await servers().config.list(kind)).value.find(({ Name }) => Name === name);
  const protocolOf = async (name: string): Promise<unknown> => (await entryOf('service-defaults', name))?.['Protocol'];
  const setDefaults = (Name: string, Protocol: string, Meta = {}) =>
    servers().config.set({ Kind: 'service-defaults', Name, Protocol, Meta });

  beforeAll(async () => {
    await install('CustomResourceDefinition');
    await vi.waitFor(() => Promise.all(RESOURCE_KINDS.map((type) => rig.kube.list(type))), { timeout: 60_000 });
  });

  it('keeps an entry for each namespace, and follows a source into the namespace of its resource', async () => {
    control({ connectInject: { sameName: 'suffix' } });
    const [staging, prod, tools] = [await rig.namespace(), await rig.namespace(), await rig.namespace()];
    const spec = { destination: { name: 'ledger' }, sources: [{ name: 'clerk', action: 'allow' }] };
    const created = [];
    for (const [kind, namespace] of [
      ['ServiceDefaults', tools],
      ['ServiceIntentions', staging],
      ['ServiceIntentions', prod],
    ] as const) {
      created.push(await create(kind, 'clerk', kind === 'ServiceDefaults' ? {} : spec, { namespace }));
      await created.at(-1)?.becomes('True');
    }
    expect((await created[2]?.get())?.status?.conditions?.[0]?.message).toContain(`add "namespace: ${tools}"`);
    const sourcesOf = async (name: string): Promise<unknown> => (await entryOf('service-intentions', name))?.['Sources'];
    expect(await sourcesOf(`ledger--${prod}`)).toMatchObject([{ Name: 'clerk' }]);
    created.push(await create('ServiceDefaults', 'clerk', {}, { namespace: prod }));
    await expect.poll(() => sourcesOf(`ledger--${prod}`)).toMatchObject([{ Name: `clerk--${prod}` }]);
    await expect.poll(() => sourcesOf('ledger')).toMatchObject([{ Name: `clerk--${staging}` }]);
    await Promise.all(created.map((each) => each.delete().then(() => each.becomes('gone'))));
    expect(await sourcesOf(`ledger--${prod}`)).toBeUndefined();
  });

  it('settles in any order of arrival and deletion', async () => {
    control();
    const splitter = await create('ServiceSplitter', 'shop', { splits: [{ weight: 100 }] });
    await splitter.becomes('ConsulAgentError');
    const defaults = await create('ServiceDefaults', 'shop', { protocol: 'http' });
    await splitter.becomes('True');
    expect((await entryOf('service-splitter', 'shop'))?.Meta).toMatchObject(OF_CONSUL_K8S);
    expect(await run('kubectl', ['get', 'service-splitter', 'shop'])).toMatch(/^NAME +SYNCED +LAST SYNCED +AGE\nshop +True +\d\w+ +\d/);

    await defaults.delete();
    await defaults.becomes('ConsulAgentError');
    await splitter.delete();
    await defaults.becomes('gone');
    expect([await entryOf('service-splitter', 'shop'), await protocolOf('shop')]).toEqual([undefined, undefined]);
  });

  it('repairs drift, also that of an outage, and writes nothing else after a restart', async () => {
    const first = control();
    const [drifting, vanishing, steady, ...others] = await Promise.all([
      create('ServiceDefaults', 'drifting', { protocol: 'http' }),
      create('ServiceDefaults', 'vanishing', {}),
      create('ServiceDefaults', 'steady', {
        protocol: 'HTTP',
        upstreamConfig: { defaults: { passiveHealthCheck: { interval: '1500us' } } },
      }),
      create('Mesh', 'mesh', { tls: { incoming: {} } }),
      create('ServiceIntentions', 'to-steady', {
        destination: { name: 'Steady' },
        sources: [
          { name: '*', action: 'deny' },
          { name: 'a', action: 'allow' },
        ],
      }),
    ]);
    await Promise.all([drifting, vanishing, steady, ...others].map((resource) => resource.becomes('True')));
    await servers().config.delete('service-defaults', 'drifting');
    await expect.poll(() => protocolOf('drifting')).toBe('http');
    await setDefaults('drifting', 'grpc');
    await expect.poll(() => protocolOf('drifting')).toBe('http');

    first.stop();
    await setDefaults('drifting', 'tcp');
    await vanishing.patch({ metadata: { finalizers: null } });
    await vanishing.delete();
    await setDefaults('of-another-cluster', 'tcp', { ...OF_CONSUL_K8S, 'k8s-cluster-id': 'another' });
    const before = await Promise.all([steady, ...others].map((resource) => resource.get()));
    const { log } = control();
    await expect.poll(() => Promise.all([protocolOf('drifting'), protocolOf('vanishing')])).toEqual(['http', undefined]);
    await (await create('ServiceDefaults', 'later', {})).becomes('True');
    expect(await Promise.all([steady, ...others].map((resource) => resource.get()))).toEqual(before);
    expect(log.lines.filter((line) => /steady|mesh\/mesh/.test(JSON.stringify(line)))).toEqual([]);
    expect(await protocolOf('of-another-cluster')).toBe('tcp');
  });

  it("leaves a person's entry alone until it may adopt it, and takes over that of consul-k8s", async () => {
    await Promise.all([setDefaults('kept', 'tcp'), setDefaults('adopted', 'tcp'), setDefaults('inherited', 'tcp', OF_CONSUL_K8S)]);
    control();
    const kept = await create('ServiceDefaults', 'kept', { protocol: 'http' });
    await kept.becomes('ExternallyManagedConfigError');
    await kept.delete();
    await kept.becomes('gone');
    expect(await protocolOf('kept')).toBe('tcp');

    const adopted = await create(
      'ServiceDefaults',
      'adopted',
      { protocol: 'http' },
      { annotations: { [`${PREFIX}migrate-entry`]: 'true' } },
    );
    await adopted.becomes('MigrationFailedError');
    await adopted.patch({ spec: { protocol: 'tcp' } });
    await adopted.becomes('True');
    await adopted.patch({ spec: { protocol: 'grpc' } });
    await (await create('ServiceDefaults', 'inherited', { protocol: 'http' })).becomes('True');
    await expect.poll(() => Promise.all([protocolOf('adopted'), protocolOf('inherited')])).toEqual(['grpc', 'http']);
  });

  it("gives a service the protocol of its ports, unless a resource or a person's entry names one", async () => {
    const votes = ['hinted', 'by-hand'].map((name) => ({ name, protocol: 'grpc' }));
    const first = control();
    portProtocolsOf(first).replace(votes, []);
    await expect.poll(() => Promise.all([protocolOf('hinted'), protocolOf('by-hand')])).toEqual(['grpc', 'grpc']);
    await setDefaults('by-hand', 'tcp');

    const defaults = await create('ServiceDefaults', 'hinted', { maxInboundConnections: 7 });
    await defaults.becomes('True');
    expect(await entryOf('service-defaults', 'hinted')).toMatchObject({ Protocol: 'grpc', MaxInboundConnections: 7 });
    await defaults.patch({ spec: { protocol: 'http' } });
    await expect.poll(() => protocolOf('hinted')).toBe('http');
    await defaults.delete();
    await defaults.becomes('gone');
    const hinted = await entryOf('service-defaults', 'hinted');
    expect([hinted?.['Protocol'], hinted?.['MaxInboundConnections']]).toEqual(['grpc', undefined]);

    // A new leader waits for the pods, so that the protocol does not vanish in between.
    first.stop();
    const protocols = portProtocolsOf(control());
    const planned = Promise.withResolvers<void>();
    protocols.complete = planned.promise;
    await (await create('ServiceResolver', 'hinted', {})).becomes('True');
    protocols.replace(votes, []);
    planned.resolve();
    await (await create('ServiceDefaults', 'after-hinted', {})).becomes('True');
    expect(await entryOf('service-defaults', 'hinted')).toEqual(hinted);

    protocols.replace(
      votes.map(({ name }) => ({ name, protocol: '' })),
      votes,
    );
    await expect.poll(() => protocolOf('hinted')).toBeUndefined();
    expect(await protocolOf('by-hand')).toBe('tcp');
  });

  it('copes with what the webhook has not seen: an invalid spec, and a second resource', async () => {
    control();
    const first = await create('ServiceDefaults', 'twice', { protocol: 'http' });
    await first.becomes('True');
    const second = await create('ServiceDefaults', 'twice', { protocol: 'grpc' }, { namespace: await rig.namespace() });
    await second.becomes('ExternallyManagedConfigError');
    await first.patch({ spec: { protocol: 'smtp' } });
    await first.becomes('ValidationError');
    expect(await protocolOf('twice')).toBe('http');
    await first.delete();
    await Promise.all([first.becomes('gone'), second.becomes('True')]);
    expect(await protocolOf('twice')).toBe('grpc');
  });

  it('gives a service without instances the address of its Service', async () => {
    control();
    const addresses = async () => (await servers().config.discoveryChain('alias')).value.ManualVirtualIPs;
    await create('ServiceResolver', 'alias', { redirect: { service: 'target' } });
    const service = await rig.kube.create(SERVICES, { metadata: { namespace: 'default', name: 'alias' }, spec: { ports: [{ port: 80 }] } });
    await expect.poll(addresses).toEqual([service.spec?.clusterIP]);
    await rig.kube.delete(SERVICES, service.metadata);
    await expect.poll(addresses).toEqual([]);
  });

  it('registers an external service, moves it, and leaves the instances of others', async () => {
    const first = control();
    const instances = async (): Promise<string[]> =>
      (await servers().health.service('db')).value.map(({ Node, Checks }) =>
        [Node.Node, ...Checks.map(({ CheckID }) => CheckID)].join(' '),
      );
    const definition = { tcp: 'db.invalid:5432', intervalDuration: '10s' };
    const spec = { node: 'a', address: 'db.invalid', service: { name: 'db', port: 5432, locality: { region: 'north' } } };
    const db = await create('Registration', 'db', {
      ...spec,
      check: { checkId: 'one', name: 'TCP', status: 'passing', serviceId: 'db', definition },
    });
    await db.becomes('True');
    expect((await servers().health.checks('db')).value).toMatchObject([
      { Status: 'passing', Definition: { TCP: definition.tcp, Interval: '10s' } },
    ]);
    await db.patch({ spec: { check: { checkId: 'two' } } });
    await expect.poll(instances).toEqual(['a two']);
    await db.patch({ spec: { node: 'b' } });
    await expect.poll(instances).toEqual(['b two']);

    await servers().catalog.register({ Node: 'c', Address: 'db.invalid', Service: { Service: 'db' } });
    const taken = await create('Registration', 'taken', { ...spec, node: 'c' });
    await taken.becomes('ExternallyManagedConfigError');
    const vanishing = await create('Registration', 'vanishing', { ...spec, node: 'd' });
    await Promise.all([taken.delete(), db.delete()]);
    await Promise.all([taken.becomes('gone'), db.becomes('gone'), vanishing.becomes('True')]);
    expect(await instances()).toEqual(['c', 'd']);

    first.stop();
    await vanishing.patch({ metadata: { finalizers: null } });
    await vanishing.delete();
    control();
    await expect.poll(instances).toEqual(['c']);
  });

  it("leaves a person's instance alone when a synced Registration moves onto it", async () => {
    control();
    await servers().catalog.register({ Node: 'theirs', Address: 'mail.invalid', Service: { Service: 'mail', Port: 25 } });
    const mail = await create('Registration', 'mail', { node: 'ours', address: 'mail.invalid', service: { name: 'mail', port: 587 } });
    await mail.becomes('True');
    await mail.patch({ spec: { node: 'theirs' } });
    await mail.becomes('ExternallyManagedConfigError');
    await mail.delete();
    await mail.becomes('gone');
    expect((await servers().catalog.service('mail')).value).toMatchObject([{ Node: 'theirs', ServicePort: 25 }]);
  });

  describe('of peerings', () => {
    const ENABLED = { global: { peering: { enabled: true } } };
    const spec = (name: string) => ({ peer: { secret: { name, key: 'data', backend: 'kubernetes' } } });
    const tokenIn = async (name: string): Promise<string> =>
      atob((await rig.kube.get(SECRETS, { namespace: 'default', name }))?.data?.['data'] ?? '');
    let clusters: LocalCluster[] = [];
    const near = (): LictorClient => clusters[0]!.agent.client;
    const far = (): LictorClient => clusters[1]!.agent.client;
    const stateOf = async (name: string): Promise<string | undefined> => (await near().peering.get(name)).value?.State;

    beforeAll(async () => {
      clusters = await Promise.all((await freePorts(2)).map((port) => startCluster({ hcl: `ports { grpc_tls = ${port} }` })));
    });
    afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())));

    it('says that peering is off', async () => {
      control();
      const acceptor = await create('PeeringAcceptor', 'off', spec('off'));
      await acceptor.becomes('PeeringDisabledError');
      await acceptor.delete();
      await acceptor.becomes('gone');
    });

    it('keeps a token in a Secret, renews it for a higher version, and removes both', async () => {
      control(ENABLED, near());
      const acceptor = await create('PeeringAcceptor', 'east', spec('east'));
      await acceptor.becomes('True');
      const first = await tokenIn('east');
      await acceptor.patch({ metadata: { annotations: { [`${PREFIX}peering-version`]: '1' } } });
      await expect.poll(async () => (await acceptor.get())?.status?.latestPeeringVersion).toBe(1);
      const PeeringToken = await tokenIn('east');
      expect(PeeringToken).not.toBe(first);
      await far().peering.establish({ PeerName: 'west', PeeringToken });
      await expect.poll(() => stateOf('east')).toBe('ACTIVE');
      expect(await tokenIn('east')).toBe(PeeringToken);

      await acceptor.delete();
      await acceptor.becomes('gone');
      expect(await tokenIn('east')).toBe('');
      await expect.poll(() => stateOf('east')).toBeUndefined();
      await far().peering.delete('west');
      await expect.poll(async () => (await far().peering.list()).value).toEqual([]);
    });

    it('touches no other Secret and no other peering', async () => {
      control(ENABLED, near());
      await rig.kube.create(SECRETS, { metadata: { namespace: 'default', name: 'password' }, data: { data: btoa('mine') } });
      await near().peering.generateToken({ PeerName: 'by-hand' });
      const acceptors = [
        await create('PeeringAcceptor', 'greedy', spec('password')),
        await create('PeeringAcceptor', 'by-hand', spec('unused')),
      ];
      await Promise.all([acceptors[0]?.becomes('KubernetesError'), acceptors[1]?.becomes('ExternallyManagedConfigError')]);
      for (const acceptor of acceptors) await acceptor.delete().then(() => acceptor.becomes('gone'));
      expect([await tokenIn('password'), await stateOf('by-hand')]).toEqual(['mine', 'PENDING']);
    });

    it("does not replace one peer's token with that of another", async () => {
      control(ENABLED, near());
      const first = await create('PeeringAcceptor', 'first', spec('shared'));
      await first.becomes('True');
      const token = await tokenIn('shared');
      const second = await create('PeeringAcceptor', 'second', spec('shared'));
      await second.becomes('KubernetesError');
      await second.delete();
      await second.becomes('gone');
      expect(await tokenIn('shared')).toBe(token);
      await first.delete();
      await first.becomes('gone');
    });

    it('dials with each token once', async () => {
      const establish = vi.spyOn(near().peering, 'establish');
      control(ENABLED, near());
      const offer = async (): Promise<void> => {
        const metadata = { namespace: 'default', name: 'north', labels: { [`${PREFIX}peering-token`]: 'true' } };
        await rig.kube.apply(SECRETS, { metadata, data: { data: btoa(await far().peering.generateToken({ PeerName: 'south' })) } });
      };
      const dialer = await create('PeeringDialer', 'north', spec('north'));
      await dialer.becomes('KubernetesError');
      await offer();
      await expect.poll(() => stateOf('north')).toBe('ACTIVE');
      await offer();
      await expect.poll(() => establish.mock.settledResults.filter(({ type }) => type === 'fulfilled').length).toBe(2);
      establish.mockClear();
      await dialer.patch({ metadata: { annotations: { [`${PREFIX}peering-version`]: '2' } } });
      await expect.poll(async () => (await dialer.get())?.status?.latestPeeringVersion).toBe(2);
      expect(establish).toHaveBeenCalledTimes(0);

      await dialer.delete();
      await dialer.becomes('gone');
      await expect.poll(() => stateOf('north')).toBeUndefined();
      expect(await tokenIn('north')).not.toBe('');
    });
  });

  it('needs the webhook for a new spec, but not for finalizers, the status and deletion', async () => {
    const [full, empty] = [await create('ServiceDefaults', 'full', { protocol: 'http' }), await create('ServiceDefaults', 'empty', {})];
    await empty.patch({ spec: null });
    // The webhook's Service does not exist, so the API server calls nothing.
    await install(WEBHOOKS.kind);
    onTestFinished(() => rig.kube.delete(WEBHOOKS, { name: 'lictor-controller' }));
    let limit = 0;
    const change = (): Promise<string> => full.patch({ spec: { maxInboundConnections: ++limit } }).then(() => 'stored', String);
    await expect.poll(change).toContain('failed calling webhook');
    await expect(empty.patch({ spec: { protocol: 'http' } })).rejects.toThrow('failed calling webhook');
    await expect(create('ServiceDefaults', 'new', {})).rejects.toThrow('failed calling webhook');

    control();
    for (const resource of [full, empty]) {
      await resource.becomes('True');
      await resource.delete();
      await resource.becomes('gone');
    }
  });
});
