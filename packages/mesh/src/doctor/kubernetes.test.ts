import { expect, it } from 'vitest';
import { CheckRun } from './check-run.ts';
import { withKubernetesRemedies } from './kubernetes.ts';

it.each([
  ['quorum', 'lictor-server-2', /kubectl describe pod lictor-server-2.*Start it\.$/],
  ['memory', 'lictor-server-0', /^Raise `server.resources.limits.memory`/],
  ['sidecars', 'node1-virtual/web-1-web-sidecar-proxy', /spec.nodeName=node1`/],
  ['upstreams', 'web => db', /ServiceIntentions/],
  ['sidecars', 'machine/web-sidecar-proxy', /^Start it\.$/],
  ['gossip', '$(x)-server-1', /^Start it\.$/],
])('on Kubernetes, the check %s has a fitting remedy for %s', (check, subject, remedy) => {
  const checkRun = new CheckRun();
  checkRun.add('warning', subject, 'It is down.', 'Start it.');
  expect(withKubernetesRemedies(checkRun.conclude(check, '')).Findings[0]?.Remedy).toMatch(remedy);
});
