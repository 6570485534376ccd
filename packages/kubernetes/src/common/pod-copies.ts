import { decode, schema } from '@lictor/protocol/internal';
import type { Pod } from '../api/resources.ts';
import type { Container, PodDraft } from './annotation-reader.ts';
import { GROUP } from './names.ts';

// `kubectl debug --copy-to` copies the spec of a pod without its metadata, on which the pod's identity depends. So the sidecar carries that.

const { list, object, record, string } = schema;

/** The variable of the sidecar that has the metadata. The chart's webhook matches pods by it. */
const VARIABLE = 'LICTOR_POD_METADATA';
/** The annotation of a copy, with the same value. */
export const COPY_OF = 'copy-of';

const carriedSchema = object({
  name: string(),
  labels: record(string()),
  annotations: record(string()),
  ownerReferences: list(object({ apiVersion: string(), kind: string(), name: string(), uid: string() }, { ignoresUnknownKeys: true })),
});

/** Returns the sidecar with the metadata that a copy of its pod would need. */
export function withCarriedMetadata(sidecar: Container, { name, labels, annotations, ownerReferences }: PodDraft['metadata']): Container {
  // The API server sorts the keys, and a second call of the webhook must change nothing.
  const sorted = (pairs: Readonly<Record<string, string>> = {}) => Object.entries(pairs).sort(([a], [b]) => (a < b ? -1 : 1));
  const own = Object.fromEntries(sorted(annotations).filter(([key]) => key.startsWith(`${GROUP}/`)));
  const carried = {
    name,
    labels: Object.fromEntries(sorted(labels)),
    annotations: own,
    ownerReferences: ownerReferences?.filter(({ controller }) => controller),
  };
  const value = own[`${GROUP}/${COPY_OF}`] ?? JSON.stringify(carried);
  return { ...sidecar, env: [...(sidecar.env ?? []).filter((each) => each.name !== VARIABLE), { name: VARIABLE, value }] };
}

/** Gives a copy the annotations of its original. It gets none of the labels, so that no Service and no ReplicaSet takes it. */
export function withOriginalAnnotations(pod: PodDraft): PodDraft {
  const { metadata, spec } = pod;
  const text = spec?.initContainers?.flatMap(({ env = [] }) => env).find(({ name }) => name === VARIABLE)?.value ?? '';
  const carried = metadata.ownerReferences?.length ? undefined : parse(text);
  if (carried === undefined || Object.keys(metadata.labels ?? {}).some((key) => Object.hasOwn(carried.labels, key))) return pod;
  const marks = { [`${GROUP}/connect-inject`]: 'true', [`${GROUP}/${COPY_OF}`]: text };
  return { ...pod, metadata: { ...metadata, annotations: { ...carried.annotations, ...marks, ...metadata.annotations } } };
}

/** Returns a copy as its original was, or undefined for any other pod. */
export function originalOf(pod: Pod): Pod | undefined {
  const carried = parse(pod.metadata.annotations?.[`${GROUP}/${COPY_OF}`] ?? '');
  return carried && { ...pod, metadata: { ...pod.metadata, ...carried, name: carried.name || pod.metadata.name } };
}

function parse(text: string): schema.Infer<typeof carriedSchema> | undefined {
  try {
    return text === '' ? undefined : decode(carriedSchema, JSON.parse(text));
  } catch {
    // A pod whose text somebody has damaged is no copy.
    return undefined;
  }
}
