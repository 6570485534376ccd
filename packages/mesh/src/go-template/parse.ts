import { splitTemplate, type Token } from './tokens.ts';

export type Operand = (
  | { readonly kind: 'literal'; readonly value: string | number | boolean | undefined }
  | { readonly kind: 'dot' }
  | { readonly kind: 'variable' | 'function'; readonly name: string }
  | { readonly kind: 'pipeline'; readonly pipeline: Pipeline }
) & { readonly fields: readonly string[] };

/** Commands. Each one gets the result of the previous one as its last argument. */
export interface Pipeline {
  readonly variables: readonly string[];
  /** `=` changes variables, `:=` declares them. */
  readonly isAssignment: boolean;
  readonly commands: readonly (readonly Operand[])[];
}

export type Statement =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'print'; readonly pipeline: Pipeline }
  | {
      readonly kind: 'if' | 'with' | 'range';
      readonly pipeline: Pipeline;
      readonly body: readonly Statement[];
      readonly otherwise: readonly Statement[];
    }
  | { readonly kind: 'break' | 'continue' };

const BLOCKS = new Set(['if', 'with', 'range']);
const UNSUPPORTED = new Set(['define', 'template', 'block']);
const MAX_DEPTH = 50;

/** Parses a template. @throws Error naming the problem */
export function parseTemplate(template: string): readonly Statement[] {
  return new Parser(template).parse();
}

class Parser {
  readonly #parts: ReturnType<typeof splitTemplate>;
  #part = 0;
  #tokens: readonly Token[] = [];
  #token = 0;
  #depth = 0;

  constructor(template: string) {
    this.#parts = splitTemplate(template);
  }

  parse(): readonly Statement[] {
    const { statements, end } = this.#statements();
    if (end !== undefined) throw new Error(`unexpected {{${end}}}`);
    return statements;
  }

  /** Parses statements until `{{end}}`, `{{else}}` or the end of the template. */
  #statements(): { readonly statements: readonly Statement[]; readonly end: 'end' | 'else' | undefined } {
    const statements: Statement[] = [];
    for (;;) {
      const part = this.#parts[this.#part++];
      if (part === undefined) return { statements, end: undefined };
      if ('text' in part) {
        statements.push({ kind: 'text', text: part.text });
        continue;
      }
      this.#tokens = part.tokens;
      this.#token = 0;
      const keyword = this.#peek('word');
      if (keyword === 'end' || keyword === 'else') {
        this.#token++;
        if (keyword === 'end') this.#mustBeDone();
        return { statements, end: keyword };
      }
      statements.push(this.#statement(keyword));
    }
  }

  #statement(keyword: string | undefined): Statement {
    if (keyword === 'break' || keyword === 'continue') {
      this.#token++;
      this.#mustBeDone();
      return { kind: keyword };
    }
    if (keyword !== undefined && UNSUPPORTED.has(keyword)) throw new Error(`{{${keyword}}} is not supported`);
    if (keyword !== undefined && BLOCKS.has(keyword)) return this.#block();
    const pipeline = this.#pipeline();
    this.#mustBeDone();
    return { kind: 'print', pipeline };
  }

  /** Parses a block from its keyword to its `{{end}}`, which `{{else if}}` and `{{else with}}` share with the first block. */
  #block(): Statement {
    if (++this.#depth > MAX_DEPTH) throw new Error(`blocks are nested more than ${MAX_DEPTH} deep`);
    const kind = this.#tokens[this.#token++]?.value as 'if' | 'with' | 'range';
    const pipeline = this.#pipeline();
    this.#mustBeDone();
    const { statements: body, end } = this.#statements();
    let otherwise: readonly Statement[] = [];
    if (end === 'else') {
      const next = this.#peek('word');
      if (next === 'if' || next === 'with') otherwise = [this.#block()];
      else {
        this.#mustBeDone();
        const last = this.#statements();
        if (last.end !== 'end') throw new Error(`{{${kind}}} is not ended`);
        otherwise = last.statements;
      }
    } else if (end !== 'end') throw new Error(`{{${kind}}} is not ended`);
    this.#depth--;
    return { kind, pipeline, body, otherwise };
  }

  #pipeline(): Pipeline {
    const { variables, isAssignment } = this.#declaration();
    const commands: Operand[][] = [];
    do commands.push(this.#command());
    while (this.#takes('|'));
    return { variables, isAssignment, commands };
  }

  #declaration(): Pick<Pipeline, 'variables' | 'isAssignment'> {
    const start = this.#token;
    const variables: string[] = [];
    do {
      const name = this.#peek('variable');
      if (name === undefined) break;
      variables.push(name);
      this.#token++;
    } while (this.#takes(','));
    const isDeclaration = variables.length > 0 && this.#takes(':=');
    const isAssignment = !isDeclaration && variables.length > 0 && this.#takes('=');
    if (isDeclaration || isAssignment) return { variables, isAssignment };
    this.#token = start;
    return { variables: [], isAssignment: false };
  }

  #command(): Operand[] {
    const operands: Operand[] = [];
    for (;;) {
      const operand = this.#operand();
      if (operand === undefined) break;
      operands.push(operand);
    }
    if (operands.length === 0) throw new Error('missing value for command');
    return operands;
  }

  #operand(): Operand | undefined {
    const term = this.#term();
    if (term === undefined) return undefined;
    const fields: string[] = [];
    for (let token = this.#tokens[this.#token]; token?.kind === 'field' && !token.isApart; token = this.#tokens[this.#token]) {
      fields.push(token.value.slice(1));
      this.#token++;
    }
    return { ...term, fields: [...term.fields, ...fields] };
  }

  #term(): Operand | undefined {
    const token = this.#tokens[this.#token];
    if (token === undefined) return undefined;
    const { kind, value } = token;
    if (kind === 'sign' && value !== '.' && value !== '(') return undefined;
    this.#token++;
    const fields: readonly string[] = [];
    if (kind === 'text') return { kind: 'literal', value, fields };
    if (kind === 'number') return { kind: 'literal', value: parseNumber(value), fields };
    if (kind === 'variable') return { kind: 'variable', name: value, fields };
    if (kind === 'field') return { kind: 'dot', fields: [value.slice(1)] };
    if (value === 'true' || value === 'false') return { kind: 'literal', value: value === 'true', fields };
    if (value === 'nil') return { kind: 'literal', value: undefined, fields };
    if (kind === 'word') return { kind: 'function', name: value, fields };
    if (value === '.') return { kind: 'dot', fields };
    if (++this.#depth > MAX_DEPTH) throw new Error(`parentheses are nested more than ${MAX_DEPTH} deep`);
    const pipeline = this.#pipeline();
    if (!this.#takes(')')) throw new Error('unclosed left parenthesis');
    this.#depth--;
    return { kind: 'pipeline', pipeline, fields };
  }

  #peek(kind: Token['kind']): string | undefined {
    const token = this.#tokens[this.#token];
    return token?.kind === kind ? token.value : undefined;
  }

  #takes(sign: string): boolean {
    const isThere = this.#peek('sign') === sign;
    if (isThere) this.#token++;
    return isThere;
  }

  #mustBeDone(): void {
    const token = this.#tokens[this.#token];
    if (token !== undefined) throw new Error(`unexpected ${JSON.stringify(token.value)}`);
  }
}

function parseNumber(text: string): number {
  const number = Number(text.replaceAll('_', ''));
  if (!Number.isFinite(number)) throw new Error(`bad number syntax: ${JSON.stringify(text)}`);
  return number;
}
