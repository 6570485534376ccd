import { type HttpAnswer, maybeJson } from '../replay/exchange.ts';
import { Variables } from '../replay/variables.ts';
import type { Step } from './step.ts';

/** The shortest saved value that `unbind` replaces. Shorter ones could occur in other texts by chance. */
const MIN_NAMED_LENGTH = 16;

/** Values from one agent's responses that later requests use. */
export class Bindings {
  readonly #recorded = new Variables();
  readonly #saved = new Map<string, string>();

  substitute(text: string): string {
    const saved = text.replace(/\{\{(\w+)\}\}/g, (whole, name: string) => this.#saved.get(name) ?? whole);
    // A value that was not saved is replaced by the same unknown id for both agents.
    return this.#recorded.substitute(saved).replace(/\{\{\w+\}\}/g, '00000000-0000-0000-0000-00000000dead');
  }

  learn(step: Step, answer: HttpAnswer): void {
    if (step.recorded !== undefined) this.#recorded.learn(step.recorded, answer);
    for (const [name, path] of Object.entries(step.save ?? {})) {
      const value = find(answer.body, path);
      if (value !== undefined) this.#saved.set(name, value);
    }
  }

  /** Replaces saved ids by their names, so that, for example, the session that holds a lock can be compared. */
  unbind(text: string): string {
    let named = text;
    for (const [name, value] of this.#saved) if (value.length >= MIN_NAMED_LENGTH) named = named.replaceAll(value, `{{${name}}}`);
    return named;
  }
}

function find(body: Buffer, path: string): string | undefined {
  let value = maybeJson(body);
  for (const part of path.split('.')) {
    if (typeof value !== 'object' || value === null) return undefined;
    value = (value as Readonly<Record<string, unknown>>)[part];
  }
  return typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
}
