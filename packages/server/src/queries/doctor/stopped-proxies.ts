import type { Steps } from '@lictor/base';
import { probesItsService } from '@lictor/mesh/internal';
import type { Excerpt, StoppedProxy } from '@lictor/protocol/internal';
import { SERF_HEALTH_CHECK_ID } from '../../fsm/catalog/nodes.ts';
import { checkKey, checksTable } from '../../state/tables/checks.ts';
import { serviceKey, servicesTable } from '../../state/tables/services.ts';
import type { StateReader } from '../../state/types.ts';
import { ExcerptBuilder } from './excerpt.ts';

const MAX_OUTPUT_LENGTH = 200;

/** The sidecars and gateways that fail a check of their own. Those of a failed node are left out, because the node is the cause. */
export function* findStoppedProxies(reader: StateReader): Steps<Excerpt<StoppedProxy>> {
  const stopped = new ExcerptBuilder<StoppedProxy>();
  const seen = new Set<string>();
  for (const check of reader.find(checksTable, 'state', 'critical')) {
    yield;
    const key = serviceKey(check.Node, check.ServiceID);
    const isProxy = (reader.get(servicesTable, key)?.Kind ?? '') !== '';
    if (!isProxy || !probesItsService(check) || seen.has(key)) continue;
    if (reader.get(checksTable, checkKey(check.Node, SERF_HEALTH_CHECK_ID))?.Status === 'critical') continue;
    seen.add(key);
    stopped.add({ node: check.Node, id: check.ServiceID, check: check.Name, output: check.Output.slice(0, MAX_OUTPUT_LENGTH) });
  }
  return stopped.build();
}
