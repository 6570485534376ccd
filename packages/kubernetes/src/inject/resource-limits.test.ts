import { describe, expect, it } from 'vitest';
import type { LimitRange } from '../api/resources.ts';
import { DATAPLANE_CONTAINER } from './dataplane-container.ts';
import { fitToNamespace } from './resource-limits.ts';

const metadata = { name: 'team' };
const REQUESTS = { cpu: '100m', memory: '96Mi' };
const OWN = { name: 'app', resources: { requests: REQUESTS } };
const POD = { metadata, spec: { initContainers: [{ ...OWN, name: DATAPLANE_CONTAINER }, OWN], containers: [OWN] } };

describe("the resources of a pod's sidecar", () => {
  it.each<[string, object, Record<string, string>, object, object]>([
    ['nothing', {}, { pods: '9' }, {}, {}],
    ['a quota on limits', {}, { 'limits.cpu': '8', 'limits.memory': '8Gi' }, {}, { cpu: '500m', memory: '256Mi' }],
    ['a default that is enough', { default: { memory: '1Gi' } }, { 'limits.memory': '8Gi' }, {}, { memory: '1Gi' }],
    ['a default below the request', { default: { cpu: '0.05', memory: '64Mi' } }, {}, {}, { cpu: '500m', memory: '256Mi' }],
    ['a minimum', { min: { cpu: '1', memory: '1e6' } }, {}, { cpu: '1' }, {}],
    ['a maximum', { max: { cpu: '50m', memory: '200M' } }, {}, { cpu: '50m' }, { cpu: '50m', memory: '200M' }],
    ['a maximum for the pod', { type: 'Pod', max: { cpu: '2' } }, {}, {}, { cpu: '500m' }],
    [
      'a ratio',
      { maxLimitRequestRatio: { cpu: '2', memory: '1500m' } },
      {},
      { cpu: '250m', memory: '171Mi' },
      { cpu: '500m', memory: '256Mi' },
    ],
  ])('fit a namespace with %s', (_title, range, hard, requests, limits) => {
    const ranges: LimitRange[] = [{ metadata, spec: { limits: [{ type: 'Container', ...range }] } }];
    const namespace = { ranges, quotas: [{ metadata, spec: { hard } }] };
    const fitted = fitToNamespace(POD, namespace);
    const [sidecar, own] = fitted.spec?.initContainers ?? [];
    expect({ limits: {}, ...sidecar?.resources }).toEqual({ requests: { ...REQUESTS, ...requests }, limits });
    expect([own, fitToNamespace(fitted, namespace)]).toEqual([OWN, fitted]);
  });
});
