import type { DoctorReport } from '@lictor/protocol/internal';
import type { ClusterServer } from '../../cluster/support/server.ts';

/** Returns the status and the body of an answer as one line. */
export async function answerOf(server: ClusterServer, path: string, init: RequestInit = {}): Promise<string> {
  const response = await server.fetch(path, init);
  return `${response.status} ${await response.text()}`;
}

/** Returns the findings of one check of the doctor, a line for each. */
export async function findings(server: ClusterServer, id: string): Promise<string> {
  const { Checks } = await server.json<DoctorReport>('/v1/agent/lictor/doctor');
  const found = Checks.find(({ ID }) => ID === id)?.Findings ?? [];
  return found.map(({ Severity, Subject, Problem }) => `${Severity} ${Subject}: ${Problem}`).join('\n');
}

/** The server needs `PROMETHEUS` among its arguments. */
export async function gauge(server: ClusterServer, name: string): Promise<number> {
  const text = await answerOf(server, '/v1/agent/metrics?format=prometheus');
  return Number(new RegExp(`^consul_${name} (\\S+)$`, 'm').exec(text)?.[1]);
}

export const PROMETHEUS = '-hcl=telemetry { prometheus_retention_time = "1h" disable_hostname = true }';
