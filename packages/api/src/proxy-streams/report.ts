import type { ProxyReport } from '@lictor/protocol/internal';

/** The status report of a proxy that has not been sent anything yet. */
export function blankReport(proxy: Pick<ProxyReport, 'ProxyID' | 'Node' | 'Service' | 'Stream'>): ProxyReport {
  const State = proxy.Stream === null ? 'disconnected' : 'pending';
  return { ...proxy, State, ChangedAt: '', SyncedAt: '', Resources: [], Rejections: [], Error: '', Warnings: [] };
}

export function reportTime(ms: number | undefined): string {
  return ms === undefined ? '' : new Date(ms).toISOString();
}
