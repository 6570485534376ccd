import { isIPv4 } from 'node:net';
import { printable, splitHostPort } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import type { LictorClient } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, describeError, withErrorPrefix } from '../../framework/command.ts';
import { withDeadline } from '../../framework/deadline.ts';
import { type FlagValues, stringFlag } from '../../framework/flags.ts';
import { serverFlags } from '../../framework/http-flags.ts';
import { type Io, print } from '../../framework/io.ts';
import { askAdmin, readProxyStatus } from '../proxy/admin.ts';
import { builtInProxy } from './built-in.ts';
import {
  type AdminProxy,
  type Destination,
  type Diagnosis,
  fault,
  type Finding,
  good,
  type InterceptedUpstream,
  printFinding,
  REMEDIES,
  withPodRemedies,
} from './diagnosis.ts';
import { isConfigDump } from './envoy-dump.ts';
import { envoyProxy } from './envoy.ts';

/** Virtual IPs are those of 240.0.0.0/4. */
const FIRST_VIRTUAL_OCTET = 240;
const ADVICE = `
  If you cannot find the upstream address or cluster for a transparent proxy upstream:
  -> A transparent proxy has only the upstreams that an intention allows it to call.
  -> Look up the name that the application dials. Its address must be in the list above.`;

const FAILURE = 'Error running the tests';

const DEFAULT_ADDRESS = 'localhost:19000';

const adminProxyFlags = {
  ...serverFlags,
  'envoy-admin-endpoint': stringFlag(
    `Ask the Envoy or the built-in proxy whose admin endpoint is at this host:port. Also ENVOY_ADMIN_ENDPOINT. Default: ${DEFAULT_ADDRESS}.`,
    '',
    'address',
  ),
  'proxy-id': stringFlag('For a node proxy, select the proxy with this ID.', '', 'id'),
} as const;

export interface AgentFindings {
  readonly findings: readonly Finding[];
  /** Why the intentions were not examined, or undefined when they were. */
  readonly whyNoIntentions: string | undefined;
}

const ANSWER_TIMEOUT_MS = 10_000;

export const upstreamsCommand = defineApiCommand({
  usage: `
Usage: {program} troubleshoot upstreams [options]

  Lists the upstreams of an Envoy or a built-in proxy on this machine, with the
  IDs and addresses that "{program} troubleshoot proxy" takes.

      $ {program} troubleshoot upstreams -envoy-admin-endpoint localhost:19001
`,
  flags: adminProxyFlags,
  takesNoArguments: true,
  run: async ({ flags, io }) => {
    const { upstreamIds, intercepted } = await openAdminProxy(flags, io, 'error calling GetUpstreams');
    print(io, `==> Upstreams (explicit upstreams only) (${upstreamIds.length})\n`);
    for (const id of upstreamIds) print(io, `  ${printable(id)}`);
    print(io, `==> Upstream IPs (transparent proxy only) (${intercepted.length})`);
    print(io, formatIntercepted(intercepted));
    print(io, ADVICE);
  },
});

export const proxyCommand = defineApiCommand({
  usage: `
Usage: {program} troubleshoot proxy [options]

  Examines an Envoy or a built-in proxy on this machine: its certificates, its
  way to one upstream, the health of that upstream, and the intentions. Each
  fault is marked with ! and comes with fixes. The exit code is 0 whenever the
  proxy has answered.

      $ {program} troubleshoot proxy -upstream-envoy-id db
      $ {program} troubleshoot proxy -upstream-ip 240.0.0.1

  See docs/reference/diagnosis.md.
`,
  flags: {
    ...adminProxyFlags,
    'upstream-envoy-id': stringFlag('Examine the explicit upstream with this ID. Also UPSTREAM_ENVOY_ID.', '', 'id'),
    'upstream-ip': stringFlag('Examine the upstream of a transparent proxy at this address. Also UPSTREAM_IP.', '', 'ip'),
  },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const ip = flags['upstream-ip'] || (io.env.UPSTREAM_IP ?? '');
    const id = flags['upstream-envoy-id'] || (flags['upstream-ip'] === '' ? (io.env.UPSTREAM_ENVOY_ID ?? '') : '');
    if (id === '' && ip === '') {
      const advice = `Please run \`${io.program} troubleshoot upstreams\` to find the corresponding upstream.`;
      throw new CommandFailure(`-upstream-envoy-id OR -upstream-ip is required.\n${advice}`);
    }
    const proxy = await openAdminProxy(flags, io, FAILURE);
    const diagnosis = await withErrorPrefix(FAILURE, () => proxy.examine({ id, ip }, systemClock.now()));
    const { ofProxy, ofUpstream } = diagnosis;
    const { findings: ofAgent, whyNoIntentions } = await askAgentAbout(diagnosis, client, io.signal);
    const summary = ofUpstream.every(({ isGood }) => isGood) ? [good('Upstream resources are valid')] : [];
    const findings = [...ofProxy, ...ofUpstream, ...summary, ...ofAgent];
    print(io, '==> Validation');
    for (const finding of findings) printFinding(isInSidecar(io.env) ? withPodRemedies(finding) : finding, io);
    if (findings.some(({ isGood }) => !isGood)) return;
    print(io, '  If you are still experiencing issues, you can:');
    if (whyNoIntentions !== undefined) print(io, `  -> Check the intentions, which were not examined: ${printable(whyNoIntentions)}`);
    print(io, "  -> See in the log of the upstream's sidecar whether it reaches its application");
    if (id === '') print(io, `  -> See whether the name that the application dials resolves to ${ip}`);
  },
});

/** Consul pads each cell to the width of its column, and separates the cells by tabs. */
function formatIntercepted(upstreams: readonly InterceptedUpstream[]): string {
  const isVirtual = (ip: string): boolean => isIPv4(ip) && Number.parseInt(ip, 10) >= FIRST_VIRTUAL_OCTET;
  const head = ['IPs ', 'Virtual ', 'Cluster Names '];
  const rows = [
    head,
    ...upstreams.map(({ ips, clusters }) => [ips.join(', '), String(ips.some(isVirtual)), clusters.join(', ')].map(printable)),
  ];
  const widths = head.map((_, column) => rows.reduce((widest, row) => Math.max(widest, row[column]?.length ?? 0), 0));
  return rows.map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('\t')).join('\n');
}

/** Finds out which kind of proxy is at the admin endpoint, and reads its configuration. @throws CommandFailure that begins with `context` */
async function openAdminProxy(flags: FlagValues<typeof adminProxyFlags>, { env }: Io, context: string): Promise<AdminProxy> {
  const address = flags['envoy-admin-endpoint'] || env.ENVOY_ADMIN_ENDPOINT || DEFAULT_ADDRESS;
  const parts = splitHostPort(address);
  if (typeof parts === 'string') throw new CommandFailure(`Invalid Envoy Admin endpoint: ${parts}`);
  try {
    const { body } = await askAdmin(address, '/config_dump');
    if (isConfigDump(body)) return envoyProxy(address, body);
    const status = await readProxyStatus(address, flags['proxy-id']);
    if (!('Proxies' in status)) return builtInProxy(status, flags['proxy-id']);
    const ids = status.Proxies.map(({ ID }) => ID);
    // Of the proxies of a pod, only one makes calls.
    for (const id of isInSidecar(env) ? ids : []) {
      const own = await readProxyStatus(address, id);
      if (!('Proxies' in own) && (ids.length === 1 || own.Transparent || own.Upstreams.length > 0)) return builtInProxy(own, id);
    }
    throw new Error(`this is a node proxy, so -proxy-id must be one of: ${ids.join(', ')}`);
  } catch (error) {
    // For a name with several addresses, Node reports the failure of each.
    const cause: unknown = error instanceof AggregateError ? error.errors.at(-1) : error;
    throw new CommandFailure(`${context}: the admin endpoint at ${address}: ${describeError(cause)}`);
  }
}

/** Whether the command runs in the container of a pod's dataplane. */
function isInSidecar(env: Io['env']): boolean {
  return Boolean(env.KUBERNETES_SERVICE_HOST && env.POD_UID);
}

/**
 * Adds what only the agent knows: why the proxy has rejected an update, and what the intentions decide. Never rejects, because a proxy may
 * have no agent, and the token may not suffice.
 */
async function askAgentAbout(diagnosis: Diagnosis, client: () => LictorClient, parent: AbortSignal): Promise<AgentFindings> {
  const ask = async (question: typeof explainRejections): Promise<readonly Finding[]> =>
    withDeadline(client().clock, ANSWER_TIMEOUT_MS, parent, (signal) => question(diagnosis, client(), signal));
  const [rejections, intentions] = await Promise.all([ask(explainRejections).catch(() => []), ask(explainIntentions).catch(describeError)]);
  if (typeof intentions === 'string') return { findings: rejections, whyNoIntentions: intentions };
  return { findings: [...rejections, ...intentions], whyNoIntentions: undefined };
}

async function explainRejections({ proxyId }: Diagnosis, { agent }: LictorClient, signal: AbortSignal): Promise<readonly Finding[]> {
  if (proxyId === '') return [];
  const report = (await agent.proxies({ signal })).find(({ ProxyID }) => ProxyID === proxyId);
  if (report === undefined) return [];
  return [
    ...(report.Error === '' ? [] : [fault(`The agent cannot build the configuration: ${report.Error}`, REMEDIES.configuration)]),
    ...report.Rejections.map(({ Kind, Detail, Causes }) =>
      fault(
        `The proxy has rejected ${Kind}: ${Detail}`,
        Causes.map((cause) => `Check ${cause}`),
      ),
    ),
  ];
}

function explainIntentions(
  { service, destinations }: Diagnosis,
  { connect }: LictorClient,
  signal: AbortSignal,
): Promise<readonly Finding[]> {
  if (service === '' || destinations.length === 0) throw new Error('the upstream has no known destination in this cluster');
  const explain = async ({ Service, Datacenter }: Destination): Promise<Finding> => {
    const { verdict, layer, reason } = await connect.explainIntention(service, Service, { datacenter: Datacenter, signal });
    const pair = `${JSON.stringify(service)} to ${JSON.stringify(Service)} in ${Datacenter}`;
    if (layer === 'L7') return good(`Intentions decide on each request from ${pair}`);
    if (verdict === 'allow') return good(`Intentions allow calls from ${pair}`);
    return fault(`Intentions deny calls from ${pair}: ${reason}`, [
      `See the rules: {program} intention explain -datacenter=${Datacenter} ${service} ${Service}`,
    ]);
  };
  const distinct = new Map(destinations.map((each) => [`${each.Datacenter}/${each.Service}`, each]));
  return Promise.all(Array.from(distinct.values(), explain));
}
