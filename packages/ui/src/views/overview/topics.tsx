import type { DoctorCheck, DoctorFinding, HealthCheck, ListedService } from '@lictor/protocol/internal';
import { link, remoteDatacenter, withParameters } from '../../api/location.ts';
import { Time, toneOf } from '../../components/values.tsx';
import { formatRate, formatShare, plural } from '../../text/format.ts';
import { countChecks, describeHealth, failingFirst, severityOf, worstFirst, worstOf } from '../catalog/summaries.ts';
import { certificatesOf, stateOf } from '../cluster/expiry.tsx';
import { describePair, sourceOf } from '../intentions/pair.ts';
import { type Coverage, coverageOf, pageOfFinding, type TroubledPair, troubledPairs } from './assess.ts';
import { type DoctorRun, isRunning, type OverviewData } from './data.ts';
import type { Item, Topic } from './topic-card.tsx';

const MESH_DISABLED = 'Connect must be enabled';

export function failingTopic(data: OverviewData): Topic {
  const { leader, autopilot, nodeChecks, services, traffic, isAnonymous } = data;
  const items = [
    ...serverItems(data),
    ...nodeItems(nodeChecks.value ?? []),
    ...(services.value ?? []).filter((service) => severityOf(worstOf(service)) > 0).map(serviceItem),
    ...(traffic.value ? troubledPairs(traffic.value).failing : []).map((each) =>
      pairItem(each, `${formatShare(1 - (each.figures.success ?? 1))} of its calls fail`),
    ),
  ];
  return {
    items: worstFirst(items, ({ status }) => Number(toneOf(status) === 'bad')),
    coverage: [
      { is: leader.status === 0 ? 'pending' : 'whole' },
      coverageOf('servers', autopilot),
      coverageOf('nodes', nodeChecks, isAnonymous),
      coverageOf('services', services, isAnonymous),
      ...coverageOfCalls(data),
    ],
  };
}

export function deniedTopic(data: OverviewData): Topic {
  const { value } = data.traffic;
  const items = (value ? troubledPairs(value).denied : []).map((each) => {
    const { denied, audited } = each.figures;
    return pairItem(
      each,
      denied > 0 ? `${formatShare(denied)} of its calls are denied` : `${formatShare(audited)} pass only by audit mode`,
    );
  });
  return { items, coverage: coverageOfCalls(data) };
}

/** The mesh's certificates are followed live. Those of the agents are known from the doctor alone. */
export function expiryTopic({ roots }: OverviewData, run: DoctorRun | undefined): Topic {
  const root = roots.value?.Roots?.find(({ Active }) => Active);
  const ofMesh = (root ? certificatesOf(root) : []).map(
    (certificate): Item => ({
      subject: certificate.name,
      href: link('ca'),
      status: stateOf(certificate),
      detail: (
        <>
          {stateOf(certificate) === 'expired' ? 'Expired' : 'Expires'} <Time at={certificate.notAfterMs} />
          {stateOf(certificate) !== 'valid' && `. It is renewed ${certificate.renewal}.`}
        </>
      ),
    }),
  );
  const check = run?.report?.Checks.find(({ ID }) => ID === 'certificates');
  const ofAgents = check?.Findings.filter(({ Subject }) => Subject !== 'cluster').map((finding) => findingItem(check, finding)) ?? [];
  const coverage: Coverage[] = roots.error.includes(MESH_DISABLED) ? [] : [coverageOf('roots of the mesh', roots)];
  if (run && isRunning(run)) coverage.push({ is: 'pending' });
  else if (check?.Unchecked.length !== 0) coverage.push({ is: 'partial', reason: "The agents' own certificates are not all checked." });
  return { items: [...ofAgents, ...ofMesh], coverage };
}

export function doctorTopic({ autopilot }: OverviewData, run: DoctorRun | undefined): Topic {
  const without = (reason: string): Topic => ({ items: [], coverage: [{ is: 'partial', reason }] });
  if (remoteDatacenter.value !== undefined) return without(`Only an agent of ${remoteDatacenter.value} can run the doctor there.`);
  if (autopilot.status === 403) return without('The doctor needs a token with operator:read.');
  if (run?.error !== undefined) return without(`The doctor has failed: ${run.error}`);
  if (run?.report === undefined) return { items: [], coverage: [{ is: 'pending' }] };
  const { Checks } = run.report;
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
  return { items: failingFirst(items, ({ status }) => status), coverage: reasons.map((reason) => ({ is: 'partial', reason })) };
}

function coverageOfCalls({ traffic }: OverviewData): Coverage[] {
  const limit: Coverage = { is: 'partial', reason: 'The servers have reached a limit, so calls may be missing.' };
  return [coverageOf('calls', traffic, traffic.value?.Hidden !== undefined), ...(traffic.value?.Truncated ? [limit] : [])];
}

function serverItems({ leader, autopilot }: OverviewData): Item[] {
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
  const { route, filter = '' } = pageOfFinding(ID, finding);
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
