import type { InvalidRow, UnusedEntry } from '@lictor/protocol/internal';
import { type CheckRun, shellWord } from '../check-run.ts';
import type { Facts } from '../facts.ts';

const PROBLEMS: Readonly<Record<UnusedEntry['lacks'], string>> = {
  service: 'No service of this name is registered in this datacenter, and no upstream, route or gateway leads to one.',
  gateway: 'No gateway of this kind and name is registered in this datacenter.',
  parent: 'None of the API gateways in its `Parents` has an entry.',
  reference: 'No other entry refers to it.',
};

const REMEDIES: Readonly<Record<InvalidRow['kind'], string>> = {
  entries: 'Correct the config entries of this service, or those that lead to it, with `lictor config write`.',
  node: 'Remove the node with PUT /v1/catalog/deregister, which ends its sessions, and register it again.',
  permissive:
    'Set AllowEnablingPermissiveMutualTLS in the mesh entry, or remove the mode from the registration. Until then the proxy is strict.',
};

export function checkSidecars(facts: Facts, checkRun: CheckRun): string {
  for (const { node, id, check, output } of checkRun.readExcerpt(facts.stoppedProxies)) {
    checkRun.add(
      'warning',
      `${node}/${id}`,
      `The proxy is registered, and fails its check ${JSON.stringify(check)}${output === '' ? '.' : `: ${output}`}`,
      `Start the proxy on ${node}. If it is not needed any more, run \`lictor services deregister -id ${shellWord(id)}\` there.`,
    );
  }
  for (const { node, vitals } of checkRun.readAnswers(facts.survey)) {
    if (vitals.absentProxies === 0) continue;
    const problem = `Registered proxies that are not connected to the agent and have no check, so that they still get calls: ${vitals.absentProxies}.`;
    checkRun.add(
      'warning',
      node,
      problem,
      `Run \`lictor proxy status\` on ${node}, start those that are disconnected, and give each a TCP check.`,
    );
  }
  return 'no registered sidecar or gateway is down';
}

export function checkUpstreams(facts: Facts, checkRun: CheckRun): string {
  for (const { source, upstream, destination, reason } of checkRun.readExcerpt(facts.deniedUpstreams)) {
    const way = upstream === destination ? `has the upstream ${upstream}` : `has the upstream ${upstream}, which leads to ${destination}`;
    checkRun.add(
      'warning',
      `${source} => ${destination}`,
      `${source} ${way}, and all its calls there are denied (${reason}).`,
      `Allow them with \`lictor intention create -replace ${shellWord(source)} ${shellWord(destination)}\`, or remove the upstream.`,
    );
  }
  return 'intentions allow every upstream';
}

/** An unused entry is only information, because it may be written ahead of its service, or for another datacenter. */
export function checkEntries(facts: Facts, checkRun: CheckRun): string {
  for (const { kind, subject, problem } of checkRun.readExcerpt(facts.invalidRows))
    checkRun.add('warning', subject, `The stored data is not valid: ${problem}.`, REMEDIES[kind]);
  for (const { kind, name, lacks } of checkRun.readExcerpt(facts.unusedEntries)) {
    const command = `lictor config delete -kind ${kind} -name ${shellWord(name)}`;
    checkRun.add(
      'info',
      `${kind}/${name}`,
      PROBLEMS[lacks],
      `Check the name. If nothing will need it, here or elsewhere, run \`${command}\`.`,
    );
  }
  return 'every config entry is in use';
}
