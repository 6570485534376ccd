import type { Container, PodDraft } from '../common/annotation-reader.ts';
import { isInjected } from './containers.ts';

/** Returns the containers that the user wrote, each with the path of its field. */
export function ownContainers({ spec }: PodDraft): { readonly field: string; readonly container: Container }[] {
  return (['initContainers', 'containers'] as const).flatMap((list) =>
    (spec?.[list] ?? []).flatMap((container, at) =>
      list === 'initContainers' && isInjected(container) ? [] : [{ field: `spec.${list}[${at}]`, container }],
    ),
  );
}
