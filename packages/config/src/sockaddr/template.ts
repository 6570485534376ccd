import { sockaddrFunctions } from './functions.ts';
import { executeTemplate } from '@lictor/mesh/go-template';
import { toInterfaceValues } from './interface-value.ts';
import type { ListInterfaces } from './interfaces.ts';

/**
 * Expands a template of https://pkg.go.dev/github.com/hashicorp/go-sockaddr/template; a text without `{{` is returned unchanged.
 * @throws Error naming the problem
 */
export function expandTemplate(text: string, listInterfaces: ListInterfaces): string {
  if (!text.includes('{{')) return text;
  const interfaces = toInterfaceValues(listInterfaces());
  return executeTemplate(text, sockaddrFunctions(interfaces), interfaces);
}
