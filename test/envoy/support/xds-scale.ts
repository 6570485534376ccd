import { setTimeout as sleep } from 'node:timers/promises';
import type { ProxyReport } from '../../../packages/protocol/src/index.ts';
import { readProcessStats } from '../../../packages/test-kit/src/index.ts';
import { TestAgent } from '../../support/agent.ts';
import { until } from '../../support/process.ts';
import { SimulatedProxy } from './simulated-proxy.ts';

export interface XdsScalePlan {
  readonly proxies: number;
  /** `xds.update_max_per_second`. */
  readonly rate: number;
  readonly changes: number;
  readonly idleMs: number;
  /** The pause before each idle step, in which V8 collects the garbage of the steps before and shrinks its heap. */
  readonly settleMs: number;
  /** Each proxy has a token of its own, as after a login. */
  readonly hasAcls: boolean;
}

export interface XdsScaleStep {
  readonly name: string;
  readonly tookMs: number;
  /** Of the server's process. */
  readonly cpuMs: number;
  readonly rssBytes: number;
  readonly responses: number;
}

const UPSTREAMS = ['api', 'db', 'queue'];
const INSTANCES = 10;
const ROOT_TOKEN = 'root';

/** One server and simulated sidecars from its catalog. Each service has ten instances, and all call the same three HTTP services. */
export async function measureXds({ proxies: count, rate, changes, idleMs, settleMs, hasAcls }: XdsScalePlan): Promise<XdsScaleStep[]> {
  const acl = `acl { enabled = ${hasAcls} default_policy = "deny" tokens { initial_management = "${ROOT_TOKEN}" agent = "${ROOT_TOKEN}" } }`;
  const agent = await (await TestAgent.create()).start('-dev', '-log-level=info', `-hcl=xds { update_max_per_second = ${rate} } ${acl}`);
  const headers = { 'x-consul-token': ROOT_TOKEN };
  const put = <T>(path: string, body: object) => agent.json<T>(path, { method: 'PUT', headers, body: JSON.stringify(body) });
  const proxies: SimulatedProxy[] = [];
  const steps: XdsScaleStep[] = [];
  const responses = (): number => proxies.reduce((sum, proxy) => sum + proxy.responseCount, 0);
  const step = async (name: string, action: () => Promise<unknown>): Promise<void> => {
    const before = { ...readProcessStats(agent.process.pid), atMs: performance.now(), responses: responses() };
    await action();
    const tookMs = performance.now() - before.atMs;
    const { cpuMs, rssBytes } = readProcessStats(agent.process.pid);
    steps.push({ name, tookMs, cpuMs: cpuMs - before.cpuMs, rssBytes, responses: responses() - before.responses });
  };
  const allHave = (address: string) =>
    until(() => proxies.every(({ endpoints }) => endpoints.includes(address)), `all proxies have ${address}`, { timeoutMs: 240_000 });
  const allCurrent = () =>
    until(async () => (await agent.json<ProxyReport[]>('/v1/agent/lictor/proxies', { headers })).every(({ State }) => State === 'current'));
  try {
    await put('/v1/config', { Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http' } });
    for (const name of UPSTREAMS)
      for (let at = 0; at < INSTANCES; at++) await put('/v1/catalog/register', sidecar(name, at, `192.0.2.${at}`));
    const tokens: string[] = [];
    for (let at = 0; at < count; at++) {
      await put('/v1/catalog/register', sidecar(callerOf(at), at, '192.0.2.255'));
      tokens.push(
        hasAcls ? (await put<{ SecretID: string }>('/v1/acl/token', { ServiceIdentities: [{ ServiceName: callerOf(at) }] })).SecretID : '',
      );
    }
    await step('settle', () => sleep(settleMs));
    await step('idle without proxies', () => sleep(idleMs));
    await step('connect', async () => {
      proxies.push(
        ...tokens.map((token, at) => new SimulatedProxy(agent.ports.grpc, { id: `${callerOf(at)}-${at}`, node: nodeOf(at), token })),
      );
      await allHave('192.0.2.0');
      await allCurrent();
    });
    for (let round = 1; round <= changes; round++) {
      await step('endpoint changed', () =>
        put('/v1/catalog/register', sidecar('api', 0, `198.51.100.${round}`)).then(() => allHave(`198.51.100.${round}`)),
      );
      await allCurrent();
    }
    await step('settle', () => sleep(settleMs));
    await step('idle', () => sleep(idleMs));
    return steps;
  } finally {
    for (const proxy of proxies) proxy.close();
    await agent.stop();
  }
}

/** The registration of the sidecar `SERVICE-AT`. */
export function sidecar(service: string, at: number, Address: string): object {
  const Upstreams = UPSTREAMS.map((DestinationName, position) => ({ DestinationName, LocalBindPort: 9_000 + position }));
  const Proxy = { DestinationServiceName: service, LocalServicePort: 8_080, Upstreams };
  return {
    Node: nodeOf(at),
    Address: '192.0.2.254',
    Service: { Kind: 'connect-proxy', ID: `${service}-${at}`, Service: `${service}-sidecar-proxy`, Address, Port: 20_000 + at, Proxy },
  };
}

function callerOf(at: number): string {
  return `app${Math.floor(at / INSTANCES)}`;
}

export function nodeOf(at: number): string {
  return `node-${at % 50}`;
}
