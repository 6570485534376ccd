import type { Namespace } from '../api/resources.ts';
import type { PodDraft } from '../common/annotation-reader.ts';
import { GROUP } from '../common/names.ts';

type Texts = Readonly<Record<string, string>>;

/** Gives each key the prefix of Lictor's annotations and labels. */
export function prefixed(texts: Texts): Texts {
  return Object.fromEntries(Object.entries(texts).map(([name, text]) => [`${GROUP}/${name}`, text]));
}

/** Returns a pod whose one container has the port `http` at 8080. The annotations are given without their prefix. */
export function draftWith(annotations: Texts, spec: Partial<PodDraft['spec']> = {}): PodDraft {
  const app = { name: 'app', image: 'app', ports: [{ name: 'http', containerPort: 8080 }] };
  return { metadata: { name: 'web-1', annotations: prefixed(annotations) }, spec: { containers: [app], ...spec } };
}

export function namespaceWith(labels: Texts = {}, name = 'shop'): Namespace {
  return { metadata: { name, labels: prefixed(labels) } };
}
