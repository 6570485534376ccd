import type { InputDocument, InputPlace } from '@lictor/protocol/internal';

type Steps = readonly string[];

/** A value within a text. It finds the places and the spelling of the value's members. */
export class Origin {
  readonly #document: Pick<InputDocument, 'placeOf' | 'literalOf'>;
  readonly #path: Steps;

  constructor(document: Pick<InputDocument, 'placeOf' | 'literalOf'>, path: Steps) {
    this.#document = document;
    this.#path = path;
  }

  /** The origin of a value from the command line. */
  static ofFlag(flag: string): Origin {
    return new Origin({ placeOf: () => ({ file: `-${flag}` }), literalOf: () => undefined }, []);
  }

  placeOf(steps: Steps): InputPlace {
    return this.#document.placeOf([...this.#path, ...steps]);
  }

  literalOf(steps: Steps): string | undefined {
    return this.#document.literalOf([...this.#path, ...steps]);
  }
}

/** The places where the values of a merged configuration were written, so that errors in the complete configuration can name them. */
export class Origins {
  readonly #options = new Map<string, Origin>();
  readonly #blocks = new Map<object, Origin>();

  /** Records an option's origin. A later source replaces an earlier one. */
  noteOption(key: string, origin: Origin): void {
    this.#options.set(key, origin);
  }

  /** Records the origin of a decoded service, check or other block in a list or map. */
  noteBlock(block: object, origin: Origin): void {
    this.#blocks.set(block, origin);
  }

  /** The place of an option, or of one of its members, such as `connect.ca_config.leaf_cert_ttl`. */
  placeOf(key: string): InputPlace | undefined {
    const steps = key.split('.');
    for (let length = steps.length; length > 0; length--) {
      const origin = this.#options.get(steps.slice(0, length).join('.'));
      if (origin !== undefined) return origin.placeOf(steps.slice(length));
    }
    return undefined;
  }

  /** The origin of a block; undefined when it comes from no text. */
  ofBlock(block: object): Origin | undefined {
    return this.#blocks.get(block);
  }
}
