import { readFileSync, writeFileSync } from 'node:fs';
import { flatInstance, healthCheck, node, nodeService } from '@lictor/protocol/internal';
import { typeOf } from '@lictor/protocol/schema';
import { expect, it } from 'vitest';
import { EncoderSource } from '../../testing/encoder-source.ts';

const FILE = new URL('rows.ts', import.meta.url);
const HEADER = `import { formatDuration, type HealthCheck, type Node, type NodeService, type ServiceInstance } from '@lictor/protocol';

// This file follows from the descriptions of nodes, services and checks in packages/protocol/src/api. After a change there, write it anew:
// LICTOR_REWRITE=1 npx vitest run packages/api/src/http/serializers/rows.test.ts && npm run format

`;
const FOOTER = `
/** Undefined for an object or list without members. */
function filled<T extends object>(value: T | null | undefined): T | undefined {
  if (value === null || value === undefined) return undefined;
  for (const key in value) if (value[key] !== undefined) return value;
  return undefined;
}
`;

function writeSource(): string {
  const source = new EncoderSource();
  source.add({ name: 'nodeJson', valueType: 'Node', type: typeOf(node), form: 'catalog' });
  source.add({ name: 'storedCheckJson', valueType: 'HealthCheck', type: typeOf(healthCheck), form: 'catalog' });
  source.add({ name: 'serviceJson', valueType: 'NodeService', type: typeOf(nodeService), form: 'catalog' });
  const part = (name: keyof typeof flatInstance, functionName: string): string => {
    const { schema, nameOf } = flatInstance[name];
    const valueType = `ServiceInstance['${name}']`;
    return source.fieldsOf({ name: functionName, valueType, type: typeOf(schema), form: 'flat', nestedForm: 'catalog', nameOf }, name);
  };
  const fields = part('node', 'flatNode') + part('service', 'flatService');
  const flat = `\nexport function instanceJson({ node, service }: ServiceInstance): object {\n  return {\n${fields}  };\n}\n`;
  return HEADER + source.text + flat + FOOTER;
}

/** The formatter decides about spaces, line ends, parentheses and commas. */
const withoutLayout = (text: string): string => text.replaceAll(/[\s(),]/g, '');

it('the encoders of long lists are those of the descriptions', () => {
  if (process.env.LICTOR_REWRITE === '1') writeFileSync(FILE, writeSource());
  expect(withoutLayout(readFileSync(FILE, 'utf8'))).toBe(withoutLayout(writeSource()));
});
