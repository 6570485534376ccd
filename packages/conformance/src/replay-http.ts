import { parseArgs } from 'node:util';
import { compareRow } from './replay/compare-row.ts';
import { printReport, type RowResult } from './replay/deviations.ts';
import { encodeTarget, exchange } from './replay/exchange.ts';
import { readRecorded, type RecordedRow, requestBody } from './replay/recorded.ts';
import { Variables } from './replay/variables.ts';

export const RECORDED_HTTP = new URL('../testdata/observed/1.21/http.jsonl', import.meta.url);
export const HTTP_DEVIATIONS = new URL('../deviations/http.json', import.meta.url);
/** Recorded on an agent with ACLs and default deny, before its bootstrap. */
export const RECORDED_HTTP_ACL = new URL('../testdata/observed/1.21/http-acl.jsonl', import.meta.url);
export const HTTP_ACL_DEVIATIONS = new URL('../deviations/http-acl.json', import.meta.url);

export interface ReplayOptions {
  /** Base URL of a newly started `agent -dev -node=obs`. */
  readonly baseUrl: string;
  readonly rows: readonly RecordedRow[];
  /** The groups to compare; all by default. Requests of other groups are sent too, because later rows depend on them. */
  readonly groups?: readonly string[] | undefined;
}

/** Sends the recorded requests in order and returns how the responses differ from Consul's. */
export async function replayHttp(options: ReplayOptions): Promise<RowResult[]> {
  const variables = new Variables();
  const results: RowResult[] = [];
  for (const [row, recorded] of options.rows.entries()) {
    const { method, headers: named = {}, body } = recorded.request;
    const headers = Object.fromEntries(Object.entries(named).map(([name, value]) => [name, variables.substitute(value)]));
    const path = encodeTarget(variables.substitute(recorded.request.path));
    const sent = requestBody(body);
    const answer = await exchange(options.baseUrl, method, path, headers, sent === undefined ? undefined : variables.substitute(sent));
    variables.learn(recorded, answer);
    if (recorded.status === 200 && recorded.request.path === '/v1/agent/reload') await forgetServices(options.baseUrl);
    if (options.groups?.includes(recorded.group) === false) continue;
    results.push({ row, group: recorded.group, request: `${method} ${recorded.request.path}`, differences: compareRow(recorded, answer) });
  }
  return results;
}

/**
 * Consul's reload without a data directory removes services that were registered over the API, because it loads services again from files
 * only. Lictor keeps them. This function removes them, because the rest of the recording was made without them.
 */
async function forgetServices(baseUrl: string): Promise<void> {
  for (const [listPath, deregisterPath] of [
    ['/v1/agent/services', '/v1/agent/service/deregister/'],
    ['/v1/agent/checks', '/v1/agent/check/deregister/'],
  ] as const) {
    const { body } = await exchange(baseUrl, 'GET', listPath);
    for (const id of Object.keys(JSON.parse(body.toString()) as object)) {
      await exchange(baseUrl, 'PUT', deregisterPath + encodeURIComponent(id));
    }
  }
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      base: { type: 'string', default: 'http://127.0.0.1:8500' },
      group: { type: 'string', multiple: true },
    },
  });
  const results = await replayHttp({ baseUrl: values.base, rows: readRecorded(RECORDED_HTTP), groups: values.group });
  printReport(results, HTTP_DEVIATIONS);
}

if (import.meta.main) await main();
