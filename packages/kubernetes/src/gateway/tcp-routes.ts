import { type Backend, resolveBackend } from './backends.ts';
import { isProblem, unsupported } from './conditions.ts';
import type { RuleFindings } from './http-routes.ts';
import { namespaceOf, type Route } from './objects.ts';
import type { View } from './view.ts';

export interface TranslatedTcpRoute extends RuleFindings {
  /** Undefined when connections shall be refused. */
  readonly service: Backend | undefined;
}

export function translateTcpRoute(view: View, route: Route, kind: 'TCPRoute' | 'TLSRoute'): TranslatedTcpRoute {
  const referrer = { kind, namespace: namespaceOf(route) };
  const backends = (route.spec.rules ?? []).flatMap(({ backendRefs = [] }, rule) =>
    backendRefs.map((reference, at) => {
      const field = `spec.rules[${rule}].backendRefs[${at}]`;
      return { field, isUsed: reference.weight !== 0, service: resolveBackend(view, referrer, reference, field) };
    }),
  );
  const [first, second] = backends.filter(({ isUsed }) => isUsed);
  return {
    service: second !== undefined || isProblem(first?.service) ? undefined : first?.service,
    unsupported: second === undefined ? [] : [unsupported(second.field, `a ${kind} can have only one backend with a weight`)],
    unresolved: backends.map(({ service }) => service).filter(isProblem),
    hasUsableRule: second === undefined,
  };
}
