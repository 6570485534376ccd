import type { ProxyReport } from '@lictor/protocol/internal';
import { useLive } from '../../api/live.ts';
import { remoteDatacenter } from '../../api/location.ts';
import { Facts, Notice, Status, Time, WarningList } from '../../components/values.tsx';
import { formatCommand } from '../../text/shell.ts';
import { addressOf, ownHealthOf, type Registration } from './instance-health.ts';
import { InstanceLink } from './instances.tsx';

/** A proxy with the state of its configuration. Only the agent to which it connects knows that state, and the page can ask only its own. */
export function ProxyCard({ proxy, isSidecar }: { proxy: Registration; isSidecar: boolean }) {
  const { Node, Service } = proxy;
  const reports = useLive<ProxyReport[]>('/v1/agent/lictor/proxies');
  const report = remoteDatacenter.value ? undefined : reports.value?.find((each) => each.Node === Node.Node && each.ProxyID === Service.ID);
  const service = Service.Proxy?.DestinationServiceName || Service.Service;
  return (
    <div class="stack" role="group" aria-label={`Proxy ${Service.ID}`}>
      <Facts
        of={{
          ...(isSidecar && {
            Sidecar: <InstanceLink to={proxy} />,
            'Its checks': <Status is={ownHealthOf(proxy)} />,
            'Listens on': addressOf(proxy),
          }),
          Mode: Service.Proxy?.Mode,
          'Proxy status': report && <Status is={report.State} />,
          Software: report?.Stream?.Software,
          Connected: report?.Stream && <Time at={report.Stream.ConnectedAt} />,
          'Last change': report?.ChangedAt && <Time at={report.ChangedAt} />,
        }}
      />
      {report && <Problems report={report} />}
      {report === undefined && reports.status !== 0 && (
        <p class="aside">
          The status of the proxy is known to the agent that configures it, and needs service:write. Run{' '}
          <code>{formatCommand('proxy status', {}, [service])}</code> there.
        </p>
      )}
    </div>
  );
}

function Problems({ report: { State, Error: error, Rejections, Warnings } }: { report: ProxyReport }) {
  return (
    <>
      {State === 'disconnected' && (
        <Notice tone="warn">The proxy is registered, but is not connected to its agent. Check that it runs.</Notice>
      )}
      {error && <Notice tone="bad">The newest configuration cannot be built, so the proxy keeps the one before: {error}</Notice>}
      {Rejections.map(({ Kind, Detail, Causes }) => (
        <Notice tone="bad">
          The proxy has rejected its {Kind}: {Detail} {Causes.length > 0 && `Look at ${Causes.join(', ')}.`}
        </Notice>
      ))}
      <WarningList of={Warnings} />
    </>
  );
}
