import { NAMESPACES } from '../api/resources.ts';
import { WorkQueue } from '../api/work-queue.ts';
import type { Admission, AdmissionRequest } from '../common/admission.ts';
import type { ControllerContext } from '../common/context.ts';
import { decisionOf, INJECT } from './selection.ts';

type NamespaceDraft = AdmissionRequest['object'];

/** Copies the annotation `connect-inject` of a namespace to its label, because only a label can select. The copy goes with the annotation. */
export function admitNamespace({ object, oldObject }: Pick<AdmissionRequest, 'object' | 'oldObject'>): Admission<NamespaceDraft> {
  const [wanted, former] = [object, oldObject].map((namespace) => namespace?.metadata.annotations?.[INJECT]);
  const decision = decisionOf(`metadata.annotations[${INJECT}]`, wanted);
  if (typeof decision === 'string') return { isAllowed: false, problems: [decision] };
  const { [INJECT]: label, ...others } = object.metadata.labels ?? {};
  if (wanted === undefined && (label === undefined || label !== former)) return { isAllowed: true };
  const labels = wanted === undefined ? others : { ...others, [INJECT]: wanted };
  const isOverruled = oldObject !== null && wanted === former && label !== wanted && label !== oldObject.metadata.labels?.[INJECT];
  return {
    isAllowed: true,
    changed: { ...object, metadata: { ...object.metadata, labels } },
    warnings: isOverruled ? [`metadata.labels[${INJECT}]: the label follows the annotation of the same name, so change that`] : [],
  };
}

/** Labels the namespaces that got their annotation before the webhook existed. */
export async function labelNamespaces(context: ControllerContext): Promise<void> {
  const { kube, informers, events } = context;
  const namespaces = informers.of(NAMESPACES);
  const queue = new WorkQueue(async (name) => {
    const namespace = namespaces.get({ name });
    if (namespace === undefined) return;
    const { resourceVersion, annotations, labels } = namespace.metadata;
    const wanted = annotations?.[INJECT];
    if (wanted === undefined || wanted === labels?.[INJECT]) return;
    const decision = decisionOf(`metadata.annotations[${INJECT}]`, wanted);
    if (typeof decision === 'string') events.warn(NAMESPACES, namespace, 'InvalidAnnotation', decision);
    else await kube.patch(NAMESPACES, { name }, { metadata: { resourceVersion, labels: { [INJECT]: wanted } } });
  }, context);
  namespaces.onChange((_current, _previous, name) => queue.add(name));
  await namespaces.synced;
}
