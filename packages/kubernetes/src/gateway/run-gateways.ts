import { sleep } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { WorkQueue } from '../api/work-queue.ts';
import { readClusterId } from '../common/cluster-id.ts';
import type { ControllerContext } from '../common/context.ts';
import { publishProblems } from '../common/problems.ts';
import { nameStoreOf } from '../identity/name-store.ts';
import { EntryWriter } from './entry-writer.ts';
import { followMeshFacts } from './mesh-facts.ts';
import { ObjectWriter } from './object-writer.ts';
import { namespaceOf } from './objects.ts';
import { ServedKinds } from './served-kinds.ts';
import { storedProblemsOf } from './statuses.ts';
import { translate } from './translate.ts';
import type { View } from './view.ts';

/** The pause after each plan, which gathers a burst of changes into one. */
const PAUSE_MS = 100;

/**
 * The leader's task that runs the Gateways of Lictor's classes. Routes compete for hosts and listeners across namespaces, so each change
 * leads to a plan for the whole cluster, of which only the differences are written.
 */
export async function runGateways(context: ControllerContext): Promise<void> {
  const { settings, serverCaPem, clock, signal } = context;
  const clusterId = await readClusterId(context);
  const plans = new WorkQueue(plan, context);
  const replan = (): void => plans.add('gateways');
  const kinds = new ServedKinds(context, replan);
  const entries = new EntryWriter({ datacenter: settings.global.datacenter, clusterId }, context, replan);
  const objects = new ObjectWriter(kinds, context, replan);
  const slices = new SliceQueue(clock);
  const onMeshChange = (): void => {
    // The mesh changes all the time, and means nothing in a cluster without Gateways and routes.
    if (kinds.isInUse) replan();
  };
  const names = nameStoreOf(context);
  names.addUser(() => kinds.objects.Gateway.list().map((each) => names.table.meshNameOf(namespaceOf(each), each.metadata.name)));
  names.table.onChange(onMeshChange);
  const known = Promise.all([followMeshFacts(clusterId, context, onMeshChange), kinds.synced, names.loaded]);
  replan();
  await known;
  publishProblems('routes', () => storedProblemsOf(kinds.objects), clusterId, context);

  async function plan(): Promise<void> {
    // Until everything has been listed, a plan would delete the entries of what is missing.
    const [mesh] = await known;
    const view: View = {
      settings,
      serverCaPem,
      objects: kinds.objects,
      mesh,
      names: names.table,
      outcomeOf: (entry) => entries.outcomeOf(entry),
      refusalOf: (kind, name) => objects.refusalOf(kind, name),
    };
    // The API server stores times in whole seconds.
    const now = new Date(clock.now()).toISOString().replace(/\.\d+/, '');
    const wanted = await slices.run(translate(view, now), signal);
    await slices.run(entries.want(wanted.entries), signal);
    await slices.run(objects.want(wanted.writes), signal);
    await sleep(clock, PAUSE_MS, signal);
  }
}
