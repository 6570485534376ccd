import { spawnSync } from 'node:child_process';

/** The ports that every agent gets, in the order in which `agentFlags` takes them. */
export const PORTS = ['http', 'dns', 'grpc', 'server', 'serf-lan', 'serf-wan'] as const;

/** Consul must not call its maker during a measurement, and by default it allows a client only 200 connections. */
const CONFIG = 'disable_update_check = true limits { http_max_conns_per_client = 10000 }';
const TLS_PORT_FLAG = '-grpc-tls-port';

const helpTexts = new Map<string, string>();

/** Returns the flags that let an agent of Lictor or of any Consul run beside others on one machine. */
export function agentFlags(command: string, ports: readonly number[]): string[] {
  return [
    `-hcl=${CONFIG}`,
    ...PORTS.map((name, position) => `-${name}-port=${ports[position] ?? 0}`),
    // Every server of Consul 1.21 would listen on port 8503, and Consul 1.8.7 does not know the flag.
    ...(helpOf(command).includes(TLS_PORT_FLAG) ? [`${TLS_PORT_FLAG}=-1`] : []),
  ];
}

function helpOf(command: string): string {
  let text = helpTexts.get(command);
  if (text === undefined) {
    const { stdout, stderr, error } = spawnSync(command, ['agent', '-help'], { encoding: 'utf8' });
    if (error !== undefined) throw new Error(`cannot run ${command}`, { cause: error });
    text = stdout + stderr;
    helpTexts.set(command, text);
  }
  return text;
}
