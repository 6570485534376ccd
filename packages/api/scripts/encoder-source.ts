import type { FieldTags, JsonRule, SchemaField, SchemaType } from '@lictor/protocol/internal';

type ObjectType = SchemaType & { readonly kind: 'object' };

/** A function to write, which has the same results as `encoder(schema, form)` but for omitted fields, which are undefined. */
export interface RowFunction {
  readonly name: string;
  /** The name of the exported TypeScript type of the values. */
  readonly valueType: string;
  readonly type: SchemaType;
  readonly form: string;
  /** The form of the objects within. */
  readonly nestedForm?: string;
  /** For answers that have the fields of several objects in one: the property of `value` with this part, and the names in JSON. */
  readonly nameOf?: (field: string) => string | undefined;
}

/**
 * Writes the encoders of long lists as object literals, from the descriptions of their types. V8 builds these several times as fast as any
 * function over a description could.
 */
export class EncoderSource {
  readonly #names = new Map<SchemaType, string>();
  readonly #functions: string[] = [];

  get text(): string {
    return this.#functions.join('\n');
  }

  /** Adds a function, and those of the objects within. */
  add(row: RowFunction): void {
    this.#functions.push(`export ${this.#write(row)}`);
  }

  #write(row: RowFunction): string {
    const fields = this.fieldsOf(row, 'value');
    return `function ${row.name}(value: ${row.valueType}): object {\n  return {\n${fields}  };\n}\n`;
  }

  /** Returns the name of the function for a type within another. Each type has one. */
  #nested(row: RowFunction): string {
    const known = this.#names.get(row.type);
    if (known !== undefined) return known;
    this.#names.set(row.type, row.name);
    this.#functions.push(this.#write(row));
    return row.name;
  }

  /** The lines of an object literal with the fields of `source`. */
  fieldsOf({ name: owner, valueType, type, form, nestedForm = form, nameOf = (name) => name }: RowFunction, source: string): string {
    const { fields, json } = type as ObjectType;
    const names = new Set([...(json?.order?.[form] ?? []), ...Object.keys(fields)]);
    return [...names]
      .map((name) => {
        const field = fields[name];
        const jsonName = nameOf(name);
        const rule = field === undefined || jsonName === undefined ? 'never' : ruleOf(field, form);
        if (field === undefined || rule === 'never') return '';
        const nested = { name: `${owner}${name}`, valueType: `NonNullable<${valueType}['${name}']>`, type: field.type, form: nestedForm };
        return `    ${jsonName}: ${this.#field(rule, field, `${source}.${name}`, nested)},\n`;
      })
      .join('');
  }

  #field(rule: Exclude<JsonRule, 'never'>, { type, isOptional }: SchemaField, value: string, nested: RowFunction): string {
    const json = this.#json(type, value, nested);
    const isAsItIs = json === value;
    const isNullable = isOptional || type.kind === 'nullable';
    switch (rule) {
      case 'set': {
        if (type.kind === 'object') return isOptional && !isAsItIs ? `${value} && ${json}` : json;
        if (isCollection(type)) return isAsItIs ? `filled(${value})` : `filled(${value}) && ${json}`;
        return isAsItIs ? `${value} || undefined` : `${value} ? ${json} : undefined`;
      }
      case 'nonempty':
        return `filled(${isOptional ? `${value} && ` : ''}${json})`;
      case 'present':
        return isAsItIs ? value : `${value} && ${json}`;
      case 'always':
        return isAsItIs ? (isOptional ? `${value} ?? null` : value) : isNullable ? `${value} ? ${json} : null` : json;
      case 'filled':
        return isAsItIs ? `${value} ?? {}` : `${value} ? ${json} : {}`;
    }
  }

  /** The JSON of a value that is there. */
  #json(type: SchemaType, value: string, nested: RowFunction): string {
    if (isItsOwnJson(type, nested.form)) return value;
    switch (type.kind) {
      case 'duration':
        return type.isNumberInJson ? `Math.round(${value} * 1e6)` : `formatDuration(${value})`;
      case 'nullable':
        return this.#json(type.inner, value, { ...nested, type: type.inner });
      case 'list':
        return `${value}.map(${this.#nested({ ...nested, type: type.item, valueType: `${nested.valueType}[number]` })})`;
      case 'object':
        return `${this.#nested(nested)}(${value})`;
      default:
        throw new Error(`${nested.name}: there is no literal for a ${type.kind} of objects; use encoder()`);
    }
  }
}

function ruleOf({ json = 'set' }: FieldTags, form: string): JsonRule {
  return typeof json === 'string' ? json : (json[form] ?? 'set');
}

function isCollection(type: SchemaType): boolean {
  return type.kind === 'list' || type.kind === 'record' || (type.kind === 'nullable' && isCollection(type.inner));
}

/** Whether the value itself can be given to JSON.stringify. */
function isItsOwnJson(type: SchemaType, form: string): boolean {
  switch (type.kind) {
    case 'duration':
    case 'bytes':
    case 'uint64':
    case 'lazy':
      return false;
    case 'list':
    case 'record':
      return isItsOwnJson(type.item, form);
    case 'nullable':
      return isItsOwnJson(type.inner, form);
    case 'object':
      return Object.values(type.fields).every((field) => ruleOf(field, form) === 'always' && isItsOwnJson(field.type, form));
    default:
      return true;
  }
}
