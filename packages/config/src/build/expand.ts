import { isIP } from 'node:net';
import { messageOf } from '@lictor/base';
import { InputError } from '@lictor/protocol/internal';
import { expandTemplate, type InterfaceAddress, type ListInterfaces, NoDefaultRouteError } from '../sockaddr/index.ts';

/** The placeholder for an address that depends on the network of another machine. */
const PLACEHOLDER = '127.0.0.1';

/** Expands the go-sockaddr templates in a configuration. */
export class AddressExpander {
  readonly interfaces: ListInterfaces;
  readonly #onMachineProblem: ((problem: string) => void) | undefined;

  /** @param onMachineProblem receives problems that concern only this machine's network; when absent, they are errors */
  constructor(listInterfaces: ListInterfaces, onMachineProblem?: (problem: string) => void) {
    let listed: readonly InterfaceAddress[] | undefined;
    this.interfaces = () => (listed ??= listInterfaces());
    this.#onMachineProblem = onMachineProblem;
  }

  /** Reports a problem with this machine's network: an error, unless the configuration may be for another machine. @throws InputError */
  reportMachineProblem(problem: InputError): string {
    if (this.#onMachineProblem === undefined) throw problem;
    this.#onMachineProblem(problem.message);
    return PLACEHOLDER;
  }

  /** Expands a template to its words. A text without a template is returned as one word, with its blanks. @throws InputError */
  words(key: string, written: string): readonly string[] {
    const expanded = this.#expand(key, written);
    return expanded === written ? [written].filter((word) => word !== '') : splitWords(expanded);
  }

  /** Reads IP addresses and `unix://` sockets, separated by blanks. @throws InputError */
  addresses(key: string, written: string): readonly string[] {
    return splitWords(this.#expand(key, written)).map((address) => {
      if (address.startsWith('unix://')) return address;
      const bare = address === '[::]' ? '::' : address;
      if (isIP(bare) === 0) throw new InputError(`${key}: invalid ip address: ${address}`, { key });
      return bare;
    });
  }

  /** Reads an IP address; undefined when there is none. @throws InputError */
  address(key: string, written: string): string | undefined {
    const found = this.addresses(key, written);
    if (found.length > 1) {
      const problem = new InputError(`${key}: multiple addresses found: ${found.join(' ')}`, { key });
      if (!written.includes('{{')) throw problem;
      return this.reportMachineProblem(problem);
    }
    if (found[0]?.startsWith('unix://')) throw new InputError(`${key} cannot be a unix socket`, { key });
    return found[0];
  }

  #expand(key: string, written: string): string {
    try {
      return expandTemplate(written, this.interfaces);
    } catch (error) {
      const reason = messageOf(error);
      const problem = new InputError(`${key}: error parsing ${JSON.stringify(written)}: ${reason}`, { key });
      if (error instanceof Error && error.cause instanceof NoDefaultRouteError) return this.reportMachineProblem(problem);
      throw problem;
    }
  }
}

function splitWords(text: string): readonly string[] {
  return text.split(/\s+/).filter((word) => word !== '');
}
