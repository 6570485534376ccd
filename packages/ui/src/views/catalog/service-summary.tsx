import type { ComponentChildren } from 'preact';
import { useMemo } from 'preact/hooks';
import type { LiveAnswer } from '../../api/live.ts';
import { datacenter, link } from '../../api/location.ts';
import { Facts, NO_VALUE, ServiceLink, Tags } from '../../components/values.tsx';
import { formatCount, formatLatency, formatRate, formatShare } from '../../text/format.ts';
import { figuresOf } from '../traffic/figures.ts';
import { HealthBadge, TroubleBadge, useRecentCalls } from './health.tsx';
import { type Deployment, summarize } from './instance-health.ts';
import { callersOf, edgesTo, isLocal, type Neighbour, upstreamsOf } from './neighbours.ts';

const MAX_NEIGHBOURS = 8;
const MAX_TAGS = 20;

/** The head of a service's page: its health, the calls that it receives, and its neighbours. It has its full height before they arrive. */
export function ServiceSummary({ name, answer }: { name: string; answer: LiveAnswer<Deployment> }) {
  const traffic = useRecentCalls(name).value;
  const registered = useMemo(() => answer.value && describe(answer.value), [answer.value]);
  const received = traffic ? edgesTo(name, traffic) : [];
  const figures = traffic && received.length > 0 ? figuresOf(received, traffic) : undefined;
  const list = (neighbours: readonly Neighbour[] | undefined): ComponentChildren => {
    if (neighbours === undefined) return NO_VALUE;
    if (neighbours.length === 0) return <span class="muted">{traffic?.Hidden ? 'none that your token may see' : 'none seen'}</span>;
    return <Neighbours of={neighbours} service={name} />;
  };
  const health = registered && (
    <>
      <HealthBadge of={registered.health} /> <TroubleBadge of={figures} />
    </>
  );
  return (
    <div class="card summary" role="group" aria-label="Summary">
      <div class="figures">
        <Facts
          of={{
            [answer.isFiltered ? 'Health of the visible part' : 'Health']: health ?? NO_VALUE,
            Instances: registered ? formatCount(registered.health.InstanceCount) : NO_VALUE,
            'Rate, 5 min': figures ? formatRate(figures.perSecond) : NO_VALUE,
            Success: figures?.success === undefined ? NO_VALUE : formatShare(figures.success),
            Denied: figures?.denied ? formatShare(figures.denied) : undefined,
            P50: figures?.latencyMs ? formatLatency(figures.latencyMs.P50) : NO_VALUE,
            P99: figures?.latencyMs ? formatLatency(figures.latencyMs.P99) : NO_VALUE,
          }}
        />
      </div>
      <Facts
        of={{
          Callers: list(traffic && callersOf(name, traffic)),
          Upstreams: list(traffic && upstreamsOf(name, registered?.upstreams ?? [], traffic)),
          Tags: registered?.tags.length ? <Tags of={registered.tags} /> : undefined,
        }}
      />
    </div>
  );
}

function describe(deployment: Deployment) {
  const { instances, otherProxies } = deployment;
  const upstreams = [...instances.flatMap(({ sidecars }) => sidecars), ...otherProxies]
    .flatMap(({ Service }) => Service.Proxy?.Upstreams ?? [])
    .flatMap((upstream) => (isLocal(upstream, datacenter.value) ? upstream.DestinationName : []));
  const tags = [...new Set(instances.flatMap(({ Service }) => Service.Tags ?? []))].sort();
  return {
    health: summarize(deployment),
    upstreams: [...new Set(upstreams)],
    tags: tags.length > MAX_TAGS ? [...tags.slice(0, MAX_TAGS), `and ${formatCount(tags.length - MAX_TAGS)} more`] : tags,
  };
}

function Neighbours({ of, service }: { of: readonly Neighbour[]; service: string }) {
  return (
    <ul class="neighbours">
      {of.slice(0, MAX_NEIGHBOURS).map(({ name, peer, figures }) => (
        <li key={`${peer}/${name}`}>
          {peer ? `${name} at peer ${peer}` : <ServiceLink name={name} />} <TroubleBadge of={figures} />
        </li>
      ))}
      {of.length > MAX_NEIGHBOURS && (
        <li>
          <a href={link('services', service, 'topology')}>and {formatCount(of.length - MAX_NEIGHBOURS)} more</a>
        </li>
      )}
    </ul>
  );
}
