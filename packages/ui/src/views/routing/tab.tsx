import type { CheckServiceNode, DiscoveryChain } from '@lictor/protocol/internal';
import { link } from '../../api/location.ts';
import { lazy } from '../../components/lazy.tsx';
import { Live, Loading } from '../../components/loaded.tsx';
import { Section } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Facts, NodeLink, Notice, Status, Tags } from '../../components/values.tsx';
import { path } from '../../text/path.ts';
import { rankOf } from '../traffic/figures.ts';
import { formatWeight, type RoutedTarget, targetsOf } from './chain.ts';
import { Basis, Healthy, PeriodSelect, RECEIVED_COLUMNS } from './figures.tsx';
import { isHealthy, type Measure, type Measures, type Received, receivedBy, targetName, troubleIn } from './measure.ts';
import { useMeasures } from './use-measures.ts';

const ChainDrawing = lazy(async () => (await import('./drawing.tsx')).ChainDrawing);

interface InstanceRow {
  readonly member: CheckServiceNode;
  readonly service: string;
  readonly targets: readonly string[];
  readonly isUsed: boolean;
  readonly received: Received | undefined;
}

const TARGET_COLUMNS: readonly Column<Measure<RoutedTarget>>[] = [
  {
    name: 'Target',
    value: ({ target }) => targetName(target),
    cell: ({ target }) => (
      <>
        <strong>{targetName(target)}</strong>
        {target.place && ` in ${target.place}`}
        {target.filter && <code class="subset-filter">{target.filter}</code>}
      </>
    ),
  },
  { name: 'Instances', cell: (measure) => <Healthy {...measure} /> },
  { name: 'Weight', isNumber: true, cell: ({ target }) => target.weight !== undefined && formatWeight(target.weight) },
  ...RECEIVED_COLUMNS,
];

const INSTANCE_COLUMNS: readonly Column<InstanceRow>[] = [
  {
    name: 'Instance',
    value: ({ member }) => instanceIdOf(member),
    cell: ({ member }) => <a href={instanceLink(member)}>{instanceIdOf(member)}</a>,
  },
  { name: 'Node', value: ({ member }) => member.Node.Node, cell: ({ member }) => <NodeLink name={member.Node.Node} /> },
  { name: 'Target', value: ({ targets }) => targets.join(' '), cell: ({ targets }) => <Tags of={targets} /> },
  { name: 'Health', cell: ({ isUsed }) => <Status is={isUsed ? 'healthy' : 'unhealthy'} /> },
  ...RECEIVED_COLUMNS,
];

/** Where the calls to a service are sent, and where they really arrive. */
export function RoutingTab({ service }: { service: string }) {
  return (
    <Live<{ Chain: DiscoveryChain }> from={path`/v1/discovery-chain/${service}`} what="routes">
      {({ Chain }) => <Routing service={service} chain={Chain} />}
    </Live>
  );
}

function Routing({ service, chain }: { service: string; chain: DiscoveryChain }) {
  const live = useMeasures(targetsOf(chain));
  const { measures, isLoading } = live;
  const hasWeights = measures.some(({ target }) => target.weight !== undefined);
  return (
    <>
      <div class="heading">
        <Facts of={{ Protocol: chain.Protocol }} />
        <a class="button primary" href={link('services', service, 'routing', 'shift')}>
          Shift traffic
        </a>
      </div>
      {chain.Default ? (
        <Notice>
          No config entry changes its routing, so all traffic goes to its healthy instances. Shift traffic to try a new version on a part of
          the calls.
        </Notice>
      ) : (
        <ChainDrawing chain={chain} measures={measures} />
      )}
      <Section title="Targets" actions={<PeriodSelect />}>
        {isLoading ? (
          <Loading what="targets" />
        ) : (
          <>
            <Table
              what="targets"
              rows={measures}
              columns={TARGET_COLUMNS.filter(({ name }) => hasWeights || name !== 'Weight')}
              id={({ target }) => target.id}
            />
            <Basis {...live} />
          </>
        )}
      </Section>
      {!isLoading && (
        <Section title="Instances">
          <Table what="instances" scope="instances" rows={instanceRows(live)} columns={INSTANCE_COLUMNS} id={keyOf} />
        </Section>
      )}
    </>
  );
}

/** Lists each instance once, the unhealthy and the failing ones first. */
function instanceRows({ measures, calls }: Measures): InstanceRow[] {
  const memberships = measures.flatMap(({ target, members = [], traffic }) =>
    members.map((member) => ({ member, service: target.service, target, traffic })),
  );
  const rows = Array.from(Map.groupBy(memberships, keyOf).values(), (all): InstanceRow => {
    const { member, service, traffic } = all[0]!;
    return {
      member,
      service,
      targets: all.map(({ target }) => target.subset || service),
      isUsed: all.some(({ target }) => isHealthy(member, target)),
      received: receivedBy(member, traffic, calls),
    };
  });
  const rank = ({ received }: InstanceRow): number => rankOf(troubleIn(received));
  return rows.sort((a, b) => Number(a.isUsed) - Number(b.isUsed) || rank(b) - rank(a));
}

function keyOf({ member, service }: Pick<InstanceRow, 'member' | 'service'>): string {
  return `${service}/${member.Node.Node}/${member.Service.ID}`;
}

/** Calls arrive at a sidecar, but users know the instance behind it. */
function instanceIdOf({ Service }: CheckServiceNode): string {
  return Service.Proxy?.DestinationServiceID || Service.ID;
}

function instanceLink(member: CheckServiceNode): string {
  const { Service, Proxy } = member.Service;
  const service = Proxy?.DestinationServiceID ? Proxy.DestinationServiceName : Service;
  return link('services', service, 'instances', member.Node.Node, instanceIdOf(member));
}
