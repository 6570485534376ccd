import { messageOf } from '@lictor/base';
import { BUILTINS } from './builtins.ts';
import { type Operand, parseTemplate, type Pipeline, type Statement } from './parse.ts';
import { isList, isObject, isTrue, printValue, type TemplateFunction, type TemplateFunctions, type Value } from './values.ts';

/** The most statements that one template may execute. */
const MAX_STEPS = 100_000;

interface Scope {
  readonly dot: Value;
  readonly variables: Map<string, { value: Value }>;
}

type Jump = 'break' | 'continue' | undefined;

/**
 * Executes a template of Go's text/template: actions, pipelines, variables, `if`, `with`, `range` and the built-in functions, without named
 * templates and `call`.
 * @throws Error naming the problem
 */
export function executeTemplate(template: string, functions: TemplateFunctions, dot: Value): string {
  return new Execution(new Map([...BUILTINS, ...functions])).run(parseTemplate(template), dot);
}

class Execution {
  readonly #functions: TemplateFunctions;
  #output = '';
  #steps = 0;

  constructor(functions: TemplateFunctions) {
    this.#functions = functions;
  }

  run(statements: readonly Statement[], dot: Value): string {
    const jump = this.#all(statements, { dot, variables: new Map([['$', { value: dot }]]) });
    if (jump !== undefined) throw new Error(`{{${jump}}} outside {{range}}`);
    return this.#output;
  }

  #all(statements: readonly Statement[], scope: Scope): Jump {
    for (const statement of statements) {
      if (++this.#steps > MAX_STEPS) throw new Error(`the template takes more than ${MAX_STEPS} steps`);
      const jump = this.#one(statement, scope);
      if (jump !== undefined) return jump;
    }
    return undefined;
  }

  #one(statement: Statement, scope: Scope): Jump {
    switch (statement.kind) {
      case 'text':
        this.#output += statement.text;
        return undefined;
      case 'print': {
        const value = this.#pipeline(statement.pipeline, scope);
        if (statement.pipeline.variables.length === 0) this.#output += printValue(value);
        return undefined;
      }
      case 'break':
      case 'continue':
        return statement.kind;
      case 'range':
        return this.#range(statement, scope);
      default: {
        const inner = { ...scope, variables: new Map(scope.variables) };
        const value = this.#pipeline(statement.pipeline, inner);
        if (!isTrue(value)) return this.#all(statement.otherwise, inner);
        return this.#all(statement.body, statement.kind === 'with' ? { ...inner, dot: value } : inner);
      }
    }
  }

  #range({ pipeline, body, otherwise }: Extract<Statement, { kind: 'range' | 'if' | 'with' }>, scope: Scope): Jump {
    const list = this.#commands(pipeline, scope);
    const items = typeof list === 'number' ? countTo(list) : list;
    if (!isList(items)) throw new Error(`range can't iterate over ${printValue(list)}`);
    if (items.length === 0) return this.#all(otherwise, { ...scope, variables: new Map(scope.variables) });
    const { variables } = pipeline;
    for (const [index, item] of items.entries()) {
      const inner = { dot: item, variables: new Map(scope.variables) };
      const values = variables.length === 2 ? [index, item] : [item];
      variables.forEach((name, position) => this.#set(name, values[position], inner, pipeline.isAssignment));
      if (this.#all(body, inner) === 'break') return undefined;
    }
    return undefined;
  }

  #pipeline(pipeline: Pipeline, scope: Scope): Value {
    const value = this.#commands(pipeline, scope);
    if (pipeline.variables.length > 1) throw new Error('only {{range}} declares two variables');
    for (const name of pipeline.variables) this.#set(name, value, scope, pipeline.isAssignment);
    return value;
  }

  #set(name: string, value: Value, { variables }: Scope, isAssignment: boolean): void {
    if (!isAssignment) variables.set(name, { value });
    else variable(name, variables).value = value;
  }

  #commands({ commands }: Pipeline, scope: Scope): Value {
    let value: Value;
    for (const [position, operands] of commands.entries()) value = this.#command(operands, scope, position === 0 ? [] : [value]);
    return value;
  }

  /** Executes a command. `piped` is the result of the previous command, which becomes the last argument. */
  #command([first, ...rest]: readonly Operand[], scope: Scope, piped: readonly Value[]): Value {
    if (first === undefined) return undefined;
    if (first.kind === 'function') {
      const args = rest.map((operand) => this.#operand(operand, scope));
      return fieldsOf(this.#call(first.name, [...args, ...piped]), first.fields);
    }
    if (rest.length + piped.length > 0) throw new Error("can't give argument to non-function");
    return this.#operand(first, scope);
  }

  #operand(operand: Operand, scope: Scope): Value {
    return fieldsOf(this.#term(operand, scope), operand.fields);
  }

  #term(operand: Operand, scope: Scope): Value {
    switch (operand.kind) {
      case 'literal':
        return operand.value;
      case 'dot':
        return scope.dot;
      case 'variable':
        return variable(operand.name, scope.variables).value;
      case 'function':
        return this.#call(operand.name, []);
      case 'pipeline':
        return this.#pipeline(operand.pipeline, scope);
    }
  }

  #call(name: string, args: readonly Value[]): Value {
    const called: TemplateFunction | undefined = this.#functions.get(name);
    if (called === undefined) throw new Error(`function ${JSON.stringify(name)} not defined`);
    const { minArgs, maxArgs } = called;
    if (args.length < minArgs || args.length > maxArgs) {
      throw new Error(`wrong number of args for ${name}: want ${minArgs === maxArgs ? '' : 'at least '}${minArgs} got ${args.length}`);
    }
    try {
      return called.call(...args);
    } catch (error) {
      throw new Error(`error calling ${name}: ${messageOf(error)}`, { cause: error });
    }
  }
}

function variable(name: string, variables: Scope['variables']): { value: Value } {
  const found = variables.get(name);
  if (found === undefined) throw new Error(`variable ${JSON.stringify(name)} is not declared`);
  return found;
}

function fieldsOf(value: Value, fields: readonly string[]): Value {
  let found = value;
  for (const name of fields) {
    const next: Value = isObject(found) ? found.field(name) : undefined;
    if (next === undefined) throw new Error(`can't evaluate field ${name}`);
    found = next;
  }
  return found;
}

function countTo(end: number): readonly number[] {
  if (end > MAX_STEPS) throw new Error(`range goes on for more than ${MAX_STEPS} steps`);
  return Array.from({ length: Math.max(0, Math.trunc(end)) }, (_, index) => index);
}
