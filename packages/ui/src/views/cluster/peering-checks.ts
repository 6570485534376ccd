import { isObject, parseHostPort } from '@lictor/base';
import { isPeerName, type Peering } from '@lictor/protocol/internal';
import { splitList } from '../../text/format.ts';
import type { FieldMessages } from '../../components/fields.tsx';

/** Only the cluster that dials has a `PeerID`. */
export type KnownPeering = Pick<Peering, 'ID' | 'Name' | 'State' | 'PeerID'>;

/** A name in use may be renewed in the same direction, and never in the other. */
export function checkPeerName(name: string, step: 'generate' | 'establish', peerings: readonly KnownPeering[]): FieldMessages {
  if (name === '') return {};
  if (!isPeerName(name)) return { problem: 'Use up to 63 lower-case letters, digits and inner hyphens.' };
  const peering = peerings.find(({ Name }) => Name === name);
  if (peering === undefined) return {};
  if (peering.State === 'DELETING') return { problem: `The peering with ${name} is still being deleted.` };
  if (peering.PeerID) {
    return step === 'establish'
      ? { hint: `The name is in use. This token replaces the one by which this cluster dials ${name}.` }
      : { problem: `The name is in use for a peer that this cluster dials. Choose another, or generate the token in ${name}.` };
  }
  return step === 'generate'
    ? { hint: `The name is in use. The new token replaces the earlier ones for ${name}.` }
    : { problem: `The name is in use for a peer that dials this cluster. Choose another, or delete that peering.` };
}

export function checkAddresses(text: string): FieldMessages {
  const invalid = splitList(text).find((address) => {
    const parsed = parseHostPort(address);
    return !parsed?.port || !/^[\w.:-]+$/.test(parsed.host);
  });
  return { problem: invalid && `${invalid} does not have the form host:port.` };
}

/** Mail and terminals wrap long lines, and base64 has no white space of its own. */
export function unwrapToken(text: string): string {
  return text.replaceAll(/\s/g, '');
}

/** Says where a peering token leads, or what is wrong with it. No remark quotes its secret. */
export function checkPeeringToken(text: string, peerings: readonly KnownPeering[]): FieldMessages {
  const token = unwrapToken(text);
  if (token === '') return {};
  // Every token begins with these letters, which are `{"` in base64.
  if (!token.startsWith('eyJ')) return { problem: 'This is not a peering token, or its beginning is missing.' };
  const content = decode(token);
  if (content === undefined) return { problem: 'The token is cut off or damaged. Copy all of it again.' };
  const { PeerID, EstablishmentSecret, ManualServerAddresses, ServerAddresses, Remote } = content;
  const addresses = [ManualServerAddresses, ServerAddresses].find((list) => Array.isArray(list) && list.length > 0);
  if (!PeerID || !EstablishmentSecret || !Array.isArray(addresses)) return { problem: 'This is not a peering token.' };
  if (peerings.some(({ ID }) => ID === PeerID)) return { problem: 'This cluster has generated the token. Use it in the other one.' };
  const datacenter = isObject(Remote) && typeof Remote['Datacenter'] === 'string' ? `the datacenter ${Remote['Datacenter']}` : 'a cluster';
  return { hint: `The token leads to ${datacenter} at ${addresses.join(', ')}.` };
}

function decode(token: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const content: unknown = JSON.parse(atob(token));
    // The servers require the padding, which `atob` does not.
    return isObject(content) && token.length % 4 === 0 ? content : undefined;
  } catch {
    return undefined;
  }
}
