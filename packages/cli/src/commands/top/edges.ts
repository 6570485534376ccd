import { printable } from '@lictor/base';
import { describeRule } from '@lictor/mesh/internal';
import type { TrafficEdge } from '@lictor/protocol/internal';
import { callerName } from '../intention/shared.ts';
import type { Order, View } from './view.ts';

const TITLES = ['SOURCE', 'DESTINATION', 'PROTO', 'RATE/S', 'ERRORS', 'P50', 'P99', 'DENIED', 'RULE'];
const FIRST_NUMBER = TITLES.indexOf('RATE/S');
const RULE = TITLES.indexOf('RULE');

const WEIGHTS: Readonly<Record<Order, (edge: TrafficEdge) => number>> = {
  rate: callsOf,
  errors: errorShareOf,
  latency: ({ LatencyMs }) => LatencyMs?.P99 ?? -1,
  denied: ({ Denied, Audited }) => Denied + Audited,
  name: () => 0,
};

/**
 * Filters and sorts the edges, which are the pairs of caller and destination. Ties are sorted by name, so that rows keep their places from
 * frame to frame.
 */
export function selectEdges(edges: readonly TrafficEdge[], { order, search }: View): TrafficEdge[] {
  return edges
    .map((edge) => ({
      edge,
      weight: WEIGHTS[order](edge),
      name: `${callerName(edge.Source, edge.SourcePeer)} ${edge.Destination}`.toLowerCase(),
    }))
    .filter(({ name }) => name.includes(search.toLowerCase()))
    .toSorted((a, b) => b.weight - a.weight || (a.name < b.name ? -1 : Number(a.name > b.name)))
    .map(({ edge }) => edge);
}

/** Returns the titles and a line for each edge. Names are shortened so that they leave room for the numbers. */
export function formatEdges(edges: readonly TrafficEdge[], seconds: number, columns: number): string[] {
  const nameWidth = Math.max(11, Math.floor(columns / 5));
  const rows = edges.map((edge) => [
    shorten(printable(callerName(edge.Source, edge.SourcePeer)), nameWidth),
    shorten(printable(edge.Destination), nameWidth),
    edge.Protocol,
    formatNumber(callsOf(edge) / seconds),
    edge.Errors === 0 ? '-' : `${formatNumber(100 * errorShareOf(edge))}%`,
    formatLatency(edge.LatencyMs?.P50),
    formatLatency(edge.LatencyMs?.P99),
    edge.Denied === 0 ? '-' : String(edge.Denied),
    ruleOf(edge),
  ]);
  const widths = TITLES.map((title, at) => rows.reduce((widest, row) => Math.max(widest, row[at]?.length ?? 0), title.length));
  const align = (cell: string, at: number): string =>
    at < FIRST_NUMBER || at === RULE ? cell.padEnd(widths[at] ?? 0) : cell.padStart(widths[at] ?? 0);
  return [TITLES, ...rows].map((row) => row.map(align).join('  ').trimEnd());
}

export function shorten(text: string, width: number): string {
  return text.length <= width ? text : `${text.slice(0, width - 1).toWellFormed()}…`;
}

function callsOf({ Allowed, Denied, Audited }: TrafficEdge): number {
  return Allowed + Denied + Audited;
}

function errorShareOf({ Allowed, Audited, Errors }: TrafficEdge): number {
  return Errors / Math.max(1, Errors, Allowed + Audited);
}

function ruleOf({ LastDenial, LastOutcome, Denied, Audited }: TrafficEdge): string {
  if (LastDenial === undefined || Denied + Audited === 0) return '';
  const rule = describeRule(LastDenial, '=>');
  return LastOutcome === 'audited' || Denied === 0 ? `would deny ${Audited}: ${rule}` : rule;
}

function formatLatency(latencyMs: number | undefined): string {
  if (latencyMs === undefined) return '-';
  return latencyMs < 1000 ? `${formatNumber(latencyMs)}ms` : `${formatNumber(latencyMs / 1000)}s`;
}

function formatNumber(value: number): string {
  return value > 0 && value < 0.1 ? '<0.1' : value.toFixed(value < 10 ? 1 : 0);
}
