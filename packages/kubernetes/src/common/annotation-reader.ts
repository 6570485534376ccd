import { messageOf } from '@lictor/base';
import type { Json, Namespace, Pod } from '../api/resources.ts';
import { GROUP } from './names.ts';

/** A pod, also one that is being created and has no name yet. */
export interface PodDraft {
  readonly metadata: Partial<Pod['metadata']>;
  readonly spec?: Pod['spec'];
}

export type Container = NonNullable<Pod['spec']>['containers'][number];

/** Converts the text of an annotation. It throws an error that says what is wrong with the text. */
export type Parser<T> = (text: string) => T;

/** Returns the path of an annotation of Lictor in the form of the API server's own messages. */
export function annotationField(name: string): string {
  return `metadata.annotations[${GROUP}/${name}]`;
}

/** Reads the annotations of one pod by their names without the prefix, and collects the problems, so that a user sees all at once. */
export class AnnotationReader<Name extends string> {
  readonly problems: string[] = [];
  readonly #annotations: Json<Record<string, string>>;
  readonly #namespace: Namespace | undefined;

  constructor(pod: PodDraft, namespace: Namespace | undefined) {
    this.#annotations = pod.metadata.annotations ?? {};
    this.#namespace = namespace;
  }

  /** Returns undefined for an annotation that is absent, blank or wrong. */
  read<T>(name: Name, parse: Parser<T>): T | undefined {
    return this.#parse(annotationField(name), this.#annotations[`${GROUP}/${name}`], parse);
  }

  /** Reads an annotation whose default is the namespace's label of the same name. */
  readInherited<T>(name: Name, parse: Parser<T>): T | undefined {
    const label = this.#namespace?.metadata.labels?.[`${GROUP}/${name}`];
    return this.read(name, parse) ?? this.#parse(`the label ${GROUP}/${name} of the namespace`, label, parse);
  }

  /** Returns the annotations whose names begin with `prefix`, by the rest of their names. */
  readPrefixed(prefix: string): [string, string][] {
    const start = `${GROUP}/${prefix}`;
    return Object.entries(this.#annotations).flatMap(([key, text]) => (key.startsWith(start) ? [[key.slice(start.length), text]] : []));
  }

  report(name: Name, problem: string): void {
    this.problems.push(`${annotationField(name)}: ${problem}`);
  }

  #parse<T>(field: string, text: string | undefined, parse: Parser<T>): T | undefined {
    if (text === undefined || text.trim() === '') return undefined;
    try {
      return parse(text.trim());
    } catch (error) {
      this.problems.push(`${field}: ${messageOf(error)}`);
      return undefined;
    }
  }
}
