import type { DoctorCheck, DoctorFinding } from '@lictor/protocol/internal';
import { shellWord } from './check-run.ts';

/** The folder of the KV store in which the controller of each cluster has one of its own. */
export const KUBERNETES_RECORDS = 'lictor/kubernetes/';

/** Where a controller records the checks that have findings, and the summaries of those that have none. */
export const KUBERNETES_PROBLEMS = {
  folder: 'problems',
  checks: {
    pods: 'the controller reports no refused pod',
    resources: 'the controller reports no resource that is out of sync',
    routes: 'the controller reports no refused Gateway or route',
  },
} as const;

/** Returns a check whose remedies suit a release of the Helm chart, where servers are pods and resources own the config entries. */
export function withKubernetesRemedies(check: DoctorCheck): DoctorCheck {
  return { ...check, Findings: check.Findings.map((finding) => ({ ...finding, Remedy: remedyOf(check.ID, finding) })) };
}

function remedyOf(check: string, { Subject, Remedy }: DoctorFinding): string {
  if (check === 'upstreams')
    return 'Add the caller to the ServiceIntentions of the destination (`kubectl get serviceintentions -A`), or remove the upstream.';
  if (check === 'entries') return `${Remedy} The entry of a custom resource comes back until \`kubectl delete\` has removed that.`;
  const node = check === 'sidecars' ? /^(.+)-virtual\//.exec(Subject)?.[1] : undefined;
  if (node !== undefined) return `See why its pod is not ready: \`kubectl get pods -A --field-selector spec.nodeName=${shellWord(node)}\`.`;
  if (check === 'quorum' && Subject === 'cluster')
    return `${Remedy} \`kubectl get pods -A -l app=lictor,component=server\` lists the servers.`;
  if (!/^[\w-]+-server-\d+$/.test(Subject)) return Remedy;
  if (check === 'memory')
    return 'Raise `server.resources.limits.memory` by `helm upgrade`, or delete keys and services that nothing needs.';
  const look = `In the release's namespace, see \`kubectl describe pod ${Subject}\` and \`kubectl logs ${Subject}\`.`;
  return check === 'gossip' || check === 'quorum' ? `${look} If the pod has no fault: ${Remedy}` : `${Remedy} ${look}`;
}
