import { useMemo } from 'preact/hooks';
import { Section } from '../../components/page.tsx';
import { CheckTable } from './checks.tsx';
import { GatewayLinks } from './gateway.tsx';
import { checksOf, type Deployment } from './instance-health.ts';
import { InstanceTable } from './instances.tsx';

/** The first tab of a service: its instances, the services behind it if it is a gateway, and all checks. */
export function ServiceInstances({ name, deployment }: { name: string; deployment: Deployment }) {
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
