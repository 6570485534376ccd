// Writes src/http/serializers/rows.ts from the descriptions of nodes, services and checks. Run it from the root of the repository:
//   npx node --conditions=lictor-source packages/api/scripts/generate-rows.ts
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { flatInstance, healthCheck, node, nodeService, typeOf } from '@lictor/protocol/internal';
import { EncoderSource } from './encoder-source.ts';

const FILE = join(import.meta.dirname, '../src/http/serializers/rows.ts');
const HEADER = `import { formatDuration, type HealthCheck, type Node, type NodeService } from '@lictor/protocol';
import type { ServiceInstance } from '@lictor/protocol/internal';

// This file is generated from the descriptions of nodes, services and checks in packages/protocol/src/api. After a change there, run:
// npx node --conditions=lictor-source packages/api/scripts/generate-rows.ts

`;
const FOOTER = `
/** Undefined for an object or list without members. */
function filled<T extends object>(value: T | null | undefined): T | undefined {
  if (value === null || value === undefined) return undefined;
  for (const key in value) if (value[key] !== undefined) return value;
  return undefined;
}
`;

function printRows(): string {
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

writeFileSync(FILE, printRows());
execFileSync('biome', ['format', '--write', FILE], { stdio: 'inherit' });
