import { type CaRoot, type CertificateLife, expiresSoon } from '@lictor/protocol/internal';
import { useEffect, useState } from 'preact/hooks';
import { useLive } from '../../api/live.ts';
import { fetchJson } from '../../api/request.ts';
import { type Column, Table } from '../../components/table.tsx';
import { Notice, Status, Time } from '../../components/values.tsx';
import { readCertificate } from '../../text/certificate.ts';

const AGENT_GAUGE = '.agent.tls.cert.expiry';
const METRICS_INTERVAL_MS = 10_000;

interface AgentMetrics {
  readonly Gauges: readonly { readonly Name: string; readonly Value: number }[];
}

interface AgentSelf {
  readonly DebugConfig: { readonly AutoEncryptTLS?: boolean; readonly AutoConfig?: { readonly Enabled: boolean } };
}

interface Expiring extends CertificateLife {
  readonly name: string;
  readonly renewal: string;
}

const COLUMNS: readonly Column<Expiring>[] = [
  { name: 'Certificate', cell: ({ name }) => name },
  { name: 'State', cell: (each) => <Status is={stateOf(each)} /> },
  { name: 'Expires', cell: ({ notAfterMs }) => <ExpiryDate at={new Date(notAfterMs).toISOString()} /> },
  { name: 'Renewal', cell: ({ renewal }) => renewal },
];

export function ExpiryDate({ at }: { at: string }) {
  return (
    <>
      <Time at={at} />
      <div class="muted">{at.slice(0, 10)}</div>
    </>
  );
}

/** The certificates whose expiry would stop the mesh or this agent, with a notice for each that is near its end. */
export function Expiry({ root }: { root: CaRoot }) {
  const certificates = [...certificatesOf(root), ...useAgentCertificate()];
  return (
    <>
      {certificates
        .filter((each) => stateOf(each) !== 'valid')
        .map(({ name, notAfterMs }) => (
          <Notice tone="bad">
            Expiry of the {name.toLowerCase()}: <Time at={notAfterMs} />.
          </Notice>
        ))}
      <Table what="certificates" scope="expiry" rows={certificates} columns={COLUMNS} id={({ name }) => name} />
    </>
  );
}

export function stateOf(life: CertificateLife): 'valid' | 'expiring' | 'expired' {
  if (life.notAfterMs < Date.now()) return 'expired';
  return expiresSoon(life, Date.now()) ? 'expiring' : 'valid';
}

/** The intermediates of a root are its cross-signed copies, which have its key, and then the certificate that signs leaves. */
export function certificatesOf({ RootCert, IntermediateCerts, NotBefore, NotAfter }: CaRoot): Expiring[] {
  const rootKey = readCertificate(RootCert)?.publicKey;
  const signing = IntermediateCerts?.map(readCertificate).findLast((each) => each?.publicKey !== rootKey);
  const root = { notBeforeMs: Date.parse(NotBefore), notAfterMs: Date.parse(NotAfter) };
  return [
    { ...root, name: 'Active root', renewal: 'by the leader if the built-in CA has made it, otherwise by you' },
    ...(signing === undefined ? [] : [{ ...signing, name: 'Signing certificate', renewal: 'by the leader, after half of its life' }]),
  ];
}

/** The agent shows its settings and metrics only to a token with `agent:read`. */
function useAgentCertificate(): Expiring[] {
  const config = useLive<AgentSelf>('/v1/agent/self').value?.DebugConfig;
  const [notAfterMs, setNotAfterMs] = useState<number>();
  const mayRead = config !== undefined;
  useEffect(() => {
    if (!mayRead) return undefined;
    // Metrics cannot be watched. The page itself reports an agent that does not answer.
    const read = (): void => void readAgentExpiry().then(setNotAfterMs, () => undefined);
    const timer = setInterval(read, METRICS_INTERVAL_MS);
    read();
    return () => clearInterval(timer);
  }, [mayRead]);
  if (notAfterMs === undefined || config === undefined) return [];
  const name = 'Certificate of this agent';
  // A certificate from the servers lives for days, so only its expiry is worth a notice.
  if (config.AutoEncryptTLS || config.AutoConfig?.Enabled) return [{ name, notBeforeMs: notAfterMs, notAfterMs, renewal: 'by the agent' }];
  return [{ name, notBeforeMs: 0, notAfterMs, renewal: 'by you: replace the files, and reload the agent' }];
}

async function readAgentExpiry(): Promise<number | undefined> {
  const { Gauges } = await fetchJson<AgentMetrics>('/v1/agent/metrics');
  const seconds = Gauges.find(({ Name }) => Name.endsWith(AGENT_GAUGE))?.Value;
  return seconds === undefined ? undefined : Date.now() + seconds * 1000;
}
