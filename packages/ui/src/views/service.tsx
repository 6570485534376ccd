import { useMemo } from 'preact/hooks';
import { datacenter, link } from '../api/location.ts';
import { settings } from '../api/session.ts';
import { Loaded } from '../components/loaded.tsx';
import { Page, Section, Tabs } from '../components/page.tsx';
import { CheckTable } from './catalog/checks.tsx';
import { useDeployment } from './catalog/deployment.ts';
import { GatewayLinks } from './catalog/gateway.tsx';
import { checksOf, type Deployment } from './catalog/instance-health.ts';
import { InstanceTable } from './catalog/instances.tsx';
import { ServiceSummary } from './catalog/service-summary.tsx';
import { DestinationAudit } from './intentions/audit.tsx';
import { IntentionTable } from './intentions/list.tsx';
import { Suggestions } from './intentions/suggestions.tsx';
import { RoutingTab } from './routing/tab.tsx';
import { Tap } from './tap/tap.tsx';
import { Topology } from './topology/topology.tsx';

const TABS = { instances: 'Instances', topology: 'Topology', intentions: 'Intentions', routing: 'Routing', tap: 'Tap' };

export function ServicePage({ name, tab }: { name: string; tab: string }) {
  const current = Object.hasOwn(TABS, tab) ? tab : 'instances';
  const deployment = useDeployment(name);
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
      <ServiceSummary name={name} answer={deployment} />
      <Tabs tabs={TABS} current={current} href={(each) => link('services', name, each)} />
      {current === 'instances' && (
        <Loaded answer={deployment} what="instances or sidecars">
          {(value) => <ServiceInstances name={name} deployment={value} />}
        </Loaded>
      )}
      {current === 'topology' && <Topology service={name} />}
      {current === 'intentions' && <ServiceIntentions name={name} />}
      {current === 'routing' && <RoutingTab service={name} />}
      {current === 'tap' && <Tap key={name} service={name} />}
    </Page>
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

/** The first tab of a service: its instances, the services behind it if it is a gateway, and all checks. */
function ServiceInstances({ name, deployment }: { name: string; deployment: Deployment }) {
  const { instances, otherProxies } = deployment;
  const kind = instances[0]?.Service.Kind ?? '';
  const checks = useMemo(() => checksOf([...instances, ...otherProxies]), [deployment]);
  return (
    <>
      <InstanceTable of={instances} service={name} />
      {otherProxies.length > 0 && (
        <Section title="Other proxies">
          <InstanceTable what="proxies" scope="proxies" of={otherProxies} />
        </Section>
      )}
      {kind.endsWith('-gateway') && kind !== 'mesh-gateway' && <GatewayLinks kind={kind} name={name} />}
      {instances.length + otherProxies.length > 0 && (
        <Section title="Checks">
          <CheckTable scope="checks" checks={checks} />
        </Section>
      )}
    </>
  );
}
