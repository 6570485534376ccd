import type { Intention } from '@lictor/protocol';
import { link } from '../../api/location.ts';
import { Live } from '../../components/loaded.tsx';
import { Page, Tabs } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Status } from '../../components/values.tsx';
import { describeMatch } from '../../text/match.ts';
import { MeshAudit } from './audit.tsx';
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
  { name: 'Precedence', value: (rule) => rule.Precedence },
  { name: 'Description', value: (rule) => rule.Description },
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
    service === undefined || [SourceName, DestinationName].some((name) => name === service || name === '*');
  return (
    <Live<Intention[]> from="/v1/connect/intentions" what="intentions">
      {(all) => <Table what="intentions" rows={all.filter(concerns)} columns={COLUMNS} id={(rule) => queryOf(pairOf(rule))} />}
    </Live>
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
