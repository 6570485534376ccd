import type { CheckServiceNode } from '@lictor/protocol';
import { useLive } from '../api/live.ts';
import { datacenter, link } from '../api/location.ts';
import { settings } from '../api/session.ts';
import { Loaded } from '../components/loaded.tsx';
import { Page, Section, Tabs } from '../components/page.tsx';
import { path } from '../text/path.ts';
import { CheckTable } from './catalog/checks.tsx';
import { GatewayLinks } from './catalog/gateway.tsx';
import { InstanceTable } from './catalog/instances.tsx';
import { Chain } from './config/chain.tsx';
import { DestinationAudit } from './intentions/audit.tsx';
import { IntentionTable } from './intentions/list.tsx';
import { Suggestions } from './intentions/suggestions.tsx';
import { Topology } from './topology/topology.tsx';

const TABS = { instances: 'Instances', topology: 'Topology', intentions: 'Intentions', routing: 'Routing' };

export function ServicePage({ name, tab }: { name: string; tab: string }) {
  const current = Object.hasOwn(TABS, tab) ? tab : 'instances';
  const dashboard = dashboardOf(name);
  return (
    <Page
      title={name}
      parents={[['Services', link('services')]]}
      actions={
        dashboard && (
          <a href={dashboard} target="_blank" rel="noreferrer">
            Open dashboard
          </a>
        )
      }
    >
      <Tabs tabs={TABS} current={current} href={(each) => link('services', name, each)} />
      {current === 'instances' && <Instances name={name} />}
      {current === 'topology' && <Topology service={name} />}
      {current === 'intentions' && <ServiceIntentions name={name} />}
      {current === 'routing' && <Chain service={name} />}
    </Page>
  );
}

function Instances({ name }: { name: string }) {
  const answer = useLive<CheckServiceNode[]>(path`/v1/health/service/${name}`);
  const proxies = useLive<CheckServiceNode[]>(path`/v1/health/connect/${name}`).value?.filter(({ Service }) => Service.Kind) ?? [];
  const kind = answer.value?.[0]?.Service.Kind ?? '';
  // Each instance repeats the checks of its node.
  const checks = new Map(
    [...(answer.value ?? []), ...proxies].flatMap(({ Checks }) => Checks).map((check) => [`${check.Node}/${check.CheckID}`, check]),
  );
  return (
    <Loaded answer={answer} what="instances">
      {(instances) => (
        <>
          <InstanceTable of={instances} />
          {proxies.length > 0 && (
            <Section title="Proxies">
              <InstanceTable what="proxies" of={proxies} />
            </Section>
          )}
          {kind.endsWith('-gateway') && kind !== 'mesh-gateway' && <GatewayLinks kind={kind} name={name} />}
          <Section title="Checks">
            <CheckTable checks={[...checks.values()]} />
          </Section>
        </>
      )}
    </Loaded>
  );
}

function ServiceIntentions({ name }: { name: string }) {
  return (
    <>
      <div class="row">
        <a class="button" href={link('intentions', 'create', name)}>
          Create intention
        </a>
        <a class="button" href={link('config', 'service-intentions', name)}>
          Open as text
        </a>
      </div>
      <DestinationAudit name={name} />
      <IntentionTable service={name} />
      <Suggestions destination={name} />
    </>
  );
}

/** Fills in the placeholders that Consul documents for `ui_config.dashboard_url_templates`. */
function dashboardOf(service: string): string | undefined {
  const values = new Map([
    ['Service.Name', service],
    ['Service.Namespace', 'default'],
    ['Service.Partition', 'default'],
    ['Datacenter', datacenter.value],
  ]);
  return settings.value.DashboardURLTemplates.service?.replaceAll(/\{\{\s*([\w.]+)\s*\}\}/g, (_whole, key: string) =>
    encodeURIComponent(values.get(key) ?? ''),
  );
}
