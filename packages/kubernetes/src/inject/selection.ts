import type { Namespace } from '../api/resources.ts';
import type { PodDraft } from '../common/annotation-reader.ts';
import { FALSE_WORDS, invalid, TRUE_WORDS } from '../common/annotation-values.ts';
import { GATEWAY_KIND, GROUP, isNamespaceAllowed } from '../common/names.ts';
import type { Settings } from '../common/settings.ts';

/** The annotation or label by which a pod or a namespace asks for injection, or declines it. */
export const INJECT = `${GROUP}/connect-inject`;

const SYSTEM_NAMESPACES = new Set(['kube-system', 'kube-public']);

/**
 * Decides whether a pod is injected, or returns the problem with the value that should have decided. The label `connect-inject-status` has
 * no say, because it is copied with a manifest. The selectors in the chart's mutating-webhooks.yaml make the same decision.
 */
export function isSelected(pod: PodDraft, namespace: Namespace, settings: Settings): boolean | string {
  const { connectInject, release } = settings;
  const { annotations = {}, labels = {} } = pod.metadata;
  const { name } = namespace.metadata;
  if (!connectInject.enabled || SYSTEM_NAMESPACES.has(name) || !isNamespaceAllowed(name, connectInject)) return false;
  const own =
    decisionOf(`metadata.annotations[${INJECT}]`, annotations[INJECT]) ?? decisionOf(`metadata.labels[${INJECT}]`, labels[INJECT]);
  if (own !== undefined) return own;
  const isOfRelease = name === release.namespace && labels['app'] === 'lictor' && labels['release'] === release.helmName;
  if (isOfRelease || GATEWAY_KIND in annotations) return false;
  return decisionOf(`the label ${INJECT} of the namespace`, namespace.metadata.labels?.[INJECT]) ?? connectInject.default;
}

/** Returns what a value of `connect-inject` says, or the problem with it. */
export function decisionOf(field: string, text: string | undefined): boolean | string | undefined {
  if (text === undefined) return undefined;
  return TRUE_WORDS.includes(text) || (FALSE_WORDS.includes(text) ? false : `${field}: ${invalid(text, 'true or false').message}`);
}
