import { LIMIT_RANGES, NAMESPACES, RESOURCE_QUOTAS } from '../api/resources.ts';
import type { AdmissionHandler } from '../common/admission.ts';
import type { ControllerContext } from '../common/context.ts';
import { admitNamespace } from './namespaces.ts';
import { admitPod } from './pod.ts';
import { fitToNamespace } from './resource-limits.ts';

/** Returns the mutating webhooks by their paths. */
export function injectionHandlers(context: ControllerContext): Record<string, AdmissionHandler> {
  return {
    '/namespaces': admitNamespace,
    '/pods': async ({ object, namespace: name }) => {
      // An informer could still lack the label for which the API server has sent this pod, and the pod would start unprotected.
      const namespace = name === '' ? undefined : await context.kube.get(NAMESPACES, { name });
      if (namespace === undefined) throw new Error(`the namespace ${JSON.stringify(name)} does not exist`);
      const admission = admitPod(object, namespace, context);
      if (!admission.isAllowed || admission.changed === undefined) return admission;
      const selection = { namespace: name };
      const [ranges, quotas] = await Promise.all([
        context.kube.list(LIMIT_RANGES, selection),
        context.kube.list(RESOURCE_QUOTAS, selection),
      ]);
      return { ...admission, changed: fitToNamespace(admission.changed, { ranges: ranges.items, quotas: quotas.items }) };
    },
  };
}
