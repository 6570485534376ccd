import { isIPv4 } from 'node:net';
import { defineApiCommand } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { print } from '../../framework/io.ts';
import { printable } from '../../text/printable.ts';
import { adminProxyFlags, openAdminProxy } from './admin-proxy.ts';
import type { InterceptedUpstream } from './examination.ts';

/** Virtual IPs are those of 240.0.0.0/4. */
const FIRST_VIRTUAL_OCTET = 240;
const ADVICE = `
  If you cannot find the upstream address or cluster for a transparent proxy upstream:
  -> A transparent proxy has only the upstreams that an intention allows it to call.
  -> Look up the name that the application dials. Its address must be in the list above.`;

export const command = defineApiCommand({
  synopsis: 'List the upstreams of a running proxy',
  usage: `
Usage: {program} troubleshoot upstreams [options]

  Lists the upstreams of an Envoy or a built-in proxy on this machine, with the
  IDs and addresses that "{program} troubleshoot proxy" takes.

      $ {program} troubleshoot upstreams -envoy-admin-endpoint localhost:19001
`,
  flags: adminProxyFlags,
  run: async ({ flags, io }) => {
    const { upstreamIds, intercepted } = await openAdminProxy(flags, io, 'error calling GetUpstreams');
    print(io, `==> Upstreams (explicit upstreams only) (${upstreamIds.length})\n`);
    for (const id of upstreamIds) print(io, `  ${printable(id)}`);
    print(io, `==> Upstream IPs (transparent proxy only) (${intercepted.length})`);
    print(io, formatIntercepted(intercepted));
    print(io, ADVICE);
    return EXIT.ok;
  },
});

/** Consul pads each cell to the width of its column, and separates the cells by tabs. */
function formatIntercepted(upstreams: readonly InterceptedUpstream[]): string {
  const isVirtual = (ip: string): boolean => isIPv4(ip) && Number.parseInt(ip, 10) >= FIRST_VIRTUAL_OCTET;
  const head = ['IPs ', 'Virtual ', 'Cluster Names '];
  const rows = [
    head,
    ...upstreams.map(({ ips, clusters }) => [ips.join(', '), String(ips.some(isVirtual)), clusters.join(', ')].map(printable)),
  ];
  const widths = head.map((_, column) => rows.reduce((widest, row) => Math.max(widest, row[column]?.length ?? 0), 0));
  return rows.map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('\t')).join('\n');
}
