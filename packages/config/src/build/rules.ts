import { isIP } from 'node:net';
import { InputError } from '@lictor/protocol/internal';

/** The error of an option, whose message begins with its key. */
export function invalidOption(key: string, problem: string): InputError {
  return new InputError(`${key} ${problem}`, { key });
}

export function isAddress(text: string): boolean {
  return isIP(text) !== 0 && !text.includes('%');
}

/** True for a network in CIDR notation, such as `10.0.0.0/8` or `fd00::/8`. */
export function isNetwork(text: string): boolean {
  const [address = '', bits = '', ...more] = text.split('/');
  const family = isIP(address);
  return family !== 0 && more.length === 0 && /^\d{1,3}$/.test(bits) && Number(bits) <= (family === 4 ? 32 : 128);
}
