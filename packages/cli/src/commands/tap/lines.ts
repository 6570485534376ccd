import { describeRule } from '@lictor/mesh/internal';
import type { TapRecord } from '@lictor/protocol/internal';
import { printable } from '../../text/printable.ts';

/** Formats a record. The columns of fixed width come first, because later lines cannot be aligned with those that are printed. */
export function formatRecord(record: TapRecord): string {
  const { Time, Kind, Source, SourcePeer, Node, Instance, Method, Path, Status, GrpcStatus, DurationMs, Outcome, Failed, Rule } = record;
  const isRequest = Kind === 'request';
  const cells = [
    Time,
    (Failed ? 'failed' : Outcome).padEnd('allowed'.length),
    isRequest ? String(Status || '---') : 'tcp',
    (Kind === 'open' ? '' : formatMs(DurationMs)).padStart('999.9ms'.length),
    `${SourcePeer ? `peer:${SourcePeer}/` : ''}${Source} -> ${[Instance, Node].filter(Boolean).join('@') || '?'}`,
    isRequest ? `${Method || '?'} ${Path}` : Kind,
  ];
  if (GrpcStatus !== '') cells.push(`grpc-status=${GrpcStatus}`);
  cells.push(`by ${describeRule({ Rule }, '=>')}`);
  return printable(cells.join('  '));
}

function formatMs(ms: number): string {
  if (ms < 999.95) return `${ms.toFixed(1)}ms`;
  return `${(ms / 1000).toFixed(ms < 100_000 ? 1 : 0)}s`;
}
