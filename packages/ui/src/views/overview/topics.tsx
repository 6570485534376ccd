import type { DoctorCheck, DoctorFinding, HealthCheck, ListedService } from '@lictor/protocol/internal';
import { link, remoteDatacenter, withParameters } from '../../api/location.ts';
import { Time, toneOf } from '../../components/values.tsx';
import { formatRate, formatShare, plural } from '../../text/format.ts';
import { countChecks, describeHealth, failingFirst, severityOf, worstFirst, worstOf } from '../catalog/summaries.ts';
import { certificatesOf, stateOf } from '../cluster/expiry.tsx';
import { describePair, sourceOf } from '../intentions/pair.ts';
import { type Knowledge, knowledgeOf, placeOf, type TroubledPair, troubledPairs } from './assess.ts';
import { type Examination, isAtWork } from './doctor.ts';
import type { Readings } from './readings.ts';
import type { Item, Topic } from './topic-card.tsx';

const MESH_DISABLED = 'Connect must be enabled';

export function failingTopic(readings: Readings): Topic {
  const { leader, autopilot, nodeChecks, services, traffic, isAnonymous } = readings;
  const items = [
    ...serverItems(readings),
    ...nodeItems(nodeChecks.value ?? []),
    ...(services.value ?? []).filter((service) => severityOf(worstOf(service)) > 0).map(serviceItem),
    ...(traffic.value ? troubledPairs(traffic.value).failing : []).map((each) =>
      pairItem(each, `${formatShare(1 - (each.figures.success ?? 1))} of its calls fail`),
    ),
  ];
  return {
    items: worstFirst(items, ({ status }) => Number(toneOf(status) === 'bad')),
    knowledge: [
      { is: leader.status === 0 ? 'pending' : 'whole' },
      knowledgeOf('servers', autopilot),
      knowledgeOf('nodes', nodeChecks, isAnonymous),
      knowledgeOf('services', services, isAnonymous),
      ...knowledgeOfCalls(readings),
    ],
  };
}

export function deniedTopic(readings: Readings): Topic {
  const { value } = readings.traffic;
  const items = (value ? troubledPairs(value).denied : []).map((each) => {
    const { denied, audited } = each.figures;
    return pairItem(
      each,
      denied > 0 ? `${formatShare(denied)} of its calls are denied` : `${formatShare(audited)} pass only by audit mode`,
    );
  });
  return { items, knowledge: knowledgeOfCalls(readings) };
}

/** The mesh's certificates are followed live. Those of the agents are known from the doctor alone. */
export function expiryTopic({ roots }: Readings, examination: Examination | undefined): Topic {
  const root = roots.value?.Roots?.find(({ Active }) => Active);
  const ofMesh = (root ? certificatesOf(root) : []).map(
    (certificate): Item => ({
      subject: certificate.name,
      href: link('ca'),
      status: stateOf(certificate),
      detail: (
        <>
          {stateOf(certificate) === 'expired' ? 'Expired' : 'Expires'} <Time at={new Date(certificate.notAfterMs).toISOString()} />
          {stateOf(certificate) !== 'valid' && `. It is renewed ${certificate.renewal}.`}
        </>
      ),
    }),
  );
  const check = examination?.report?.Checks.find(({ ID }) => ID === 'certificates');
  const ofAgents = check?.Findings.filter(({ Subject }) => Subject !== 'cluster').map((finding) => findingItem(check, finding)) ?? [];
  const knowledge: Knowledge[] = roots.error.includes(MESH_DISABLED) ? [] : [knowledgeOf('roots of the mesh', roots)];
  if (examination && isAtWork(examination)) knowledge.push({ is: 'pending' });
  else if (check?.Unchecked.length !== 0) knowledge.push({ is: 'partial', reason: "The agents' own certificates are not all checked." });
  return { items: [...ofAgents, ...ofMesh], knowledge };
}

export function doctorTopic({ autopilot }: Readings, examination: Examination | undefined): Topic {
  const without = (reason: string): Topic => ({ items: [], knowledge: [{ is: 'partial', reason }] });
  if (remoteDatacenter.value !== undefined) return without(`Only an agent of ${remoteDatacenter.value} can run the doctor there.`);
  if (autopilot.status === 403) return without('The doctor needs a token with operator:read.');
  if (examination?.error !== undefined) return without(`The doctor has failed: ${examination.error}`);
  if (examination?.report === undefined) return { items: [], knowledge: [{ is: 'pending' }] };
  const { Checks } = examination.report;
  const items = Checks.flatMap((check) => check.Findings.map((finding) => findingItem(check, finding)));
  const omitted = Checks.reduce((sum, { Omitted }) => sum + Omitted, 0);
  const incomplete = Map.groupBy(
    Checks.filter(({ Unchecked }) => Unchecked.length > 0),
    ({ Unchecked }) => Unchecked.join('; '),
  );
  const reasons = [
    ...(omitted > 0 ? [`The report leaves out ${plural(omitted, 'further finding')}.`] : []),
    ...[...incomplete].map(([reason, checks]) => `Not fully checked: ${checks.map(({ ID }) => ID).join(', ')} (${reason}).`),
  ];
  return { items: failingFirst(items, ({ status }) => status), knowledge: reasons.map((reason) => ({ is: 'partial', reason })) };
}

function knowledgeOfCalls({ traffic }: Readings): Knowledge[] {
  const limit: Knowledge = { is: 'partial', reason: 'The servers have reached a limit, so calls may be missing.' };
  return [knowledgeOf('calls', traffic, traffic.value?.Hidden !== undefined), ...(traffic.value?.Truncated ? [limit] : [])];
}

function serverItems({ leader, autopilot }: Readings): Item[] {
  const href = link('servers');
  if (leader.error) return [{ subject: 'Servers', href, status: 'critical', detail: `No server answers: ${leader.error}` }];
  if (leader.value === '') return [{ subject: 'Servers', href, status: 'critical', detail: 'There is no leader, so writes fail.' }];
  return Object.values(autopilot.value?.Servers ?? {})
    .filter(({ Healthy }) => !Healthy)
    .map(({ Name }) => ({ subject: Name, href, status: 'unhealthy', detail: 'Server that is down or behind the leader' }));
}

function nodeItems(checks: readonly HealthCheck[]): Item[] {
  const failing = Map.groupBy(
    checks.filter(({ Status }) => severityOf(Status) > 0),
    ({ Node }) => Node,
  );
  return [...failing].map(([node, own]) => ({
    subject: node,
    href: link('nodes', node),
    status: worstOf(countChecks(own)),
    detail: `Node: ${own.map(({ Name }) => Name).join(', ')}`,
  }));
}

function serviceItem(service: ListedService): Item {
  const { Name, PeerName, ChecksCritical, ChecksWarning } = service;
  const checks = ChecksCritical > 0 ? plural(ChecksCritical, 'critical check') : plural(ChecksWarning, 'warning');
  return {
    subject: Name,
    href: PeerName ? link('peers', PeerName, Name) : link('services', Name),
    ...describeHealth(service),
    detail: `Service${PeerName ? ` from peer ${PeerName}` : ''} with ${checks}`,
  };
}

function pairItem({ pair, figures }: TroubledPair, detail: string): Item {
  return {
    subject: describePair(pair),
    href: withParameters(link('topology'), { edge: `${sourceOf(pair)}/${pair.Destination}` }),
    status: figures.trouble,
    detail: `${detail}, at a rate of ${formatRate(figures.perSecond)}`,
  };
}

function findingItem({ ID }: DoctorCheck, finding: DoctorFinding): Item {
  const { route, filter = '' } = placeOf(ID, finding);
  return {
    subject: finding.Subject.replace(' => ', ' → '),
    href: withParameters(link(...route), { filter }),
    status: finding.Severity,
    detail: (
      <>
        {withCode(finding.Problem)}
        <details>
          <summary>Remedy</summary>
          {withCode(finding.Remedy)}
        </details>
      </>
    ),
  };
}

/** The doctor puts commands and the names of settings between backticks. */
function withCode(text: string) {
  return text.split('`').map((part, position) => (position % 2 === 0 ? part : <code>{part}</code>));
}
