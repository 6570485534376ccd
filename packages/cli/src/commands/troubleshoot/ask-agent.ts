import type { LictorClient } from '@lictor/sdk';
import { describeError } from '../../framework/command.ts';
import { withDeadline } from '../../framework/deadline.ts';
import { type Destination, type Examination, type Finding, fault, good, REMEDIES } from './examination.ts';

export interface AgentFindings {
  readonly findings: readonly Finding[];
  /** Why the intentions were not examined, or undefined when they were. */
  readonly whyNoIntentions: string | undefined;
}

const ANSWER_TIMEOUT_MS = 10_000;

/**
 * Adds what only the agent knows: why the proxy has rejected an update, and what the intentions decide. Never rejects, because a proxy may
 * have no agent, and the token may not suffice.
 */
export async function askAgentAbout(examination: Examination, client: () => LictorClient, parent: AbortSignal): Promise<AgentFindings> {
  const ask = async (question: typeof explainRejections): Promise<readonly Finding[]> =>
    withDeadline(client().clock, ANSWER_TIMEOUT_MS, parent, (signal) => question(examination, client(), signal));
  const [rejections, intentions] = await Promise.all([ask(explainRejections).catch(() => []), ask(explainIntentions).catch(describeError)]);
  if (typeof intentions === 'string') return { findings: rejections, whyNoIntentions: intentions };
  return { findings: [...rejections, ...intentions], whyNoIntentions: undefined };
}

async function explainRejections({ proxyId }: Examination, { agent }: LictorClient, signal: AbortSignal): Promise<readonly Finding[]> {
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
  { service, destinations }: Examination,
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
