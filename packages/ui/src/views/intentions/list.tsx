import { type Intention, isSameName } from '@lictor/protocol/internal';
import { ShieldCheck } from 'lucide';
import { link } from '../../api/location.ts';
import { lictor } from '../../api/request.ts';
import { Empty } from '../../components/empty.tsx';
import { Page, Tabs } from '../../components/page.tsx';
import { type Column, type Filter, LiveTable } from '../../components/table.tsx';
import { Status } from '../../components/values.tsx';
import { describeMatch } from '../../text/match.ts';
import { MeshAudit } from './audit.tsx';
import { DefaultPolicy } from './default-policy.tsx';
import { describePair, intentionLink, pairOf, queryOf } from './pair.ts';
import { Suggestions } from './suggestions.tsx';

const TABS = { '': 'Rules', observe: 'Observe before you deny' };

const COLUMNS: readonly Column<Intention>[] = [
  {
    name: 'Intention',
    value: (rule) => describePair(pairOf(rule)),
    cell: (rule) => <a href={intentionLink(pairOf(rule))}>{describePair(pairOf(rule))}</a>,
  },
  { name: 'Action', value: (rule) => (rule.Audit ? 'audit' : (rule.Action ?? 'L7')), cell: (rule) => <Verdicts {...rule} /> },
  { name: 'Precedence', isNumber: true, value: (rule) => rule.Precedence },
  { name: 'Description', value: (rule) => rule.Description },
];

/** `access` and its first three values are those of Consul's UI. */
const FILTERS: readonly Filter<Intention>[] = [
  {
    name: 'access',
    label: 'Action',
    options: { allow: 'Allow', deny: 'Deny', 'app-aware': 'For each request (L7)', audit: 'Audit' },
    matches: (rule, access) => access === (rule.Audit ? 'audit' : rule.Action || 'app-aware'),
  },
  {
    name: 'names',
    label: 'Names',
    options: { exact: 'Exact', wildcard: 'With a wildcard' },
    matches: (rule, names) => names === ([rule.SourceName, rule.DestinationName].includes('*') ? 'wildcard' : 'exact'),
  },
];

export function IntentionsPage({ tab }: { tab: string }) {
  return (
    <Page
      title="Intentions"
      actions={
        <a class="button primary" href={link('intentions', 'create')}>
          Create intention
        </a>
      }
    >
      <Tabs tabs={TABS} current={tab} href={(each) => link('intentions', each)} />
      {tab === 'observe' ? (
        <>
          <MeshAudit />
          <Suggestions />
        </>
      ) : (
        <IntentionTable />
      )}
    </Page>
  );
}

/** All intentions, or those that can concern a service at either end. */
export function IntentionTable({ service }: { service?: string }) {
  const concerns = ({ SourceName, DestinationName }: Intention): boolean =>
    service === undefined || [SourceName, DestinationName].some((name) => isSameName(name, service) || name === '*');
  const empty = (
    <Empty
      title="No intentions"
      icon={ShieldCheck}
      command={lictor('intention create', {}, service === 'web' ? 'edge' : 'web', service ?? 'api')}
    >
      An intention says whether one service may call another.{' '}
      <a href={link('intentions', 'create', ...(service ? [service] : []))}>Create the first</a>, or have them{' '}
      <a href={link('intentions', 'observe')}>suggested from the observed calls</a>.
    </Empty>
  );
  return (
    <>
      <DefaultPolicy destination={service} />
      <LiveTable
        from="/v1/connect/intentions"
        what="intentions"
        select={(all) => all.filter(concerns)}
        columns={COLUMNS}
        filters={FILTERS}
        empty={empty}
        id={(rule) => queryOf(pairOf(rule))}
      />
    </>
  );
}

function Verdicts(rule: Intention) {
  return (
    <>
      {rule.Action && <Status is={rule.Action} />}
      {rule.Audit && <Status is="audit" />}
      {rule.Permissions?.map((permission) => (
        <div>
          <Status is={permission.Action} /> {describeMatch(permission.HTTP)}
          {permission.JWT && ', with a JWT'}
        </div>
      ))}
    </>
  );
}
