import { type Deployment, DEPLOYMENTS, ENDPOINT_SLICES, NODES, type Pod, PODS, SERVICES } from '../api/resources.ts';
import { readClusterId } from '../common/cluster-id.ts';
import type { ControllerContext } from '../common/context.ts';
import { publishProblems, type ObjectProblem } from '../common/problems.ts';
import { repeatRounds } from '../common/rounds.ts';
import { API_HOST, keepAuthMethod } from '../identity/auth-method.ts';
import { sweepTokens } from '../identity/tokens.ts';
import {
  isFinished,
  isNodeReady,
  MANAGED_SLICES,
  MANUAL_SLICES,
  OWN_PODS,
  trimDeployment,
  trimNode,
  trimPod,
  trimService,
  trimSlice,
} from './objects.ts';
import { portProtocolsOf } from './protocols.ts';
import { PodRegistry } from './pod-registry.ts';

/**
 * The leader's task that gives pods their identities and their entries in the catalog, and removes both when the pods are gone.
 * @param apiHost where the servers reach the API server
 */
export async function registerPods(context: ControllerContext, apiHost = API_HOST): Promise<void> {
  const { informers, settings } = context;
  const planned = Promise.withResolvers<void>();
  portProtocolsOf(context).complete = planned.promise;
  const clusterId = await readClusterId(context);
  const pods = informers.of(PODS, { labelSelector: OWN_PODS, trim: trimPod });
  const services = informers.of(SERVICES, { trim: trimService });
  const slices = informers.of(ENDPOINT_SLICES, { labelSelector: MANUAL_SLICES });
  const managedSlices = informers.of(ENDPOINT_SLICES, { labelSelector: MANAGED_SLICES, trim: trimSlice });
  const deployments = informers.of(DEPLOYMENTS, { trim: trimDeployment });
  const nodes = informers.of(NODES, { trim: trimNode });
  const authMethod = settings.global.acls.manageSystemACLs ? keepAuthMethod(apiHost, context) : undefined;
  const registry = new PodRegistry({ pods, services, slices, managedSlices, nodes, clusterId, authMethod }, context);
  await registry.start();
  planned.resolve();
  publishProblems('pods', () => [...registry.problems(), ...deployments.list().flatMap(refusalsOf)], clusterId, context);

  // A pod of a lost node terminates for ever, because only its kubelet could confirm the end.
  const isDead = (pod: Pod): boolean =>
    isFinished(pod) || (pod.metadata.deletionTimestamp !== undefined && !isNodeReady(nodes.get({ name: pod.spec?.nodeName ?? '' })));
  const sweep = (): Promise<void> => sweepTokens({ cached: (name) => pods.get(name), isDead }, context);
  void authMethod?.then(() => repeatRounds(sweep, 'cannot delete the tokens of dead pods', context));
}

/**
 * A pod that the webhook refuses, or whose injected containers a policy refuses, never exists, so only its Deployment tells of it.
 * The API server gives only a text, in which the names of our webhooks and containers show that the refusal concerns the mesh.
 */
function refusalsOf({ metadata, status }: Deployment): ObjectProblem[] {
  const messages = (status?.conditions ?? []).map(({ message = '' }) => message);
  return messages.filter((message) => /consul[.-]/.test(message)).map((message) => ({ kind: DEPLOYMENTS.kind, metadata, message }));
}
