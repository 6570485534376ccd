import { Activity, Boxes, Crown, type IconNode, Server } from 'lucide';
import { link } from '../../api/location.ts';
import { Icon } from '../../components/icon.tsx';
import { formatCount, formatRate, formatShare, plural } from '../../text/format.ts';
import { worstOf } from '../catalog/summaries.ts';
import { figuresOf } from '../traffic/figures.ts';
import type { OverviewData } from './data.ts';

/** A figure and the line below it. Both are absent while they are unknown. */
type Content = readonly [figure?: string | undefined, caption?: string];

export function Tiles({ of }: { of: OverviewData }) {
  return (
    <div class="overview-tiles">
      <Tile name="Leader" icon={Crown} href={link('servers')} content={leaderOf(of)} />
      <Tile name="Members" icon={Server} href={link('nodes')} content={membersOf(of)} />
      <Tile name="Services" icon={Boxes} href={link('services')} content={servicesOf(of)} />
      <Tile name="Calls" icon={Activity} href={link('topology')} content={callsOf(of)} />
    </div>
  );
}

function Tile({ name, icon, href, content: [figure = '–', caption] }: { name: string; icon: IconNode; href: string; content: Content }) {
  return (
    <a class="card" href={href}>
      <div class="muted">
        <Icon of={icon} /> {name}
      </div>
      <strong>{figure}</strong>
      <div class="aside">{caption}</div>
    </a>
  );
}

function leaderOf({ leader, autopilot }: OverviewData): Content {
  if (leader.status !== 200) return [];
  if (leader.value === '') return ['none', 'writes fail'];
  if (autopilot.status !== 200 || autopilot.value === undefined) return [leader.value];
  const { Healthy, Servers, Leader, FailureTolerance } = autopilot.value;
  const count = plural(Object.keys(Servers).length, 'server');
  return [Servers[Leader]?.Name ?? leader.value, `${Healthy ? 'healthy' : 'unhealthy'}: ${count}, ${FailureTolerance || 'none'} may fail`];
}

/** Each member of the gossip pool has this check in the catalog, which unlike the pool can be read in any datacenter. */
function membersOf({ nodeChecks }: OverviewData): Content {
  const members = nodeChecks.value?.filter(({ CheckID }) => CheckID === 'serfHealth');
  if (members === undefined || members.length === 0) return [];
  const failed = members.filter(({ Status }) => Status !== 'passing').length;
  return [formatCount(members.length), failed === 0 ? 'none has failed' : `${formatCount(failed)} failed`];
}

function servicesOf({ services: { value } }: OverviewData): Content {
  if (value === undefined || value.length === 0) return [];
  const instances = value.reduce((sum, { InstanceCount }) => sum + InstanceCount, 0);
  const failing = value.filter((service) => worstOf(service) === 'critical').length;
  return [formatCount(value.length), failing === 0 ? plural(instances, 'instance') : `${formatCount(failing)} with failing instances`];
}

function callsOf({ traffic: { value } }: OverviewData): Content {
  if (value === undefined || value.Hidden === 'all') return [];
  if (value.Edges.length === 0) return [undefined, 'none seen in the last 5 minutes'];
  const { perSecond, success } = figuresOf(value.Edges, value);
  return [formatRate(perSecond), success === undefined ? 'all denied' : `${formatShare(success)} success in 5 minutes`];
}
