import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { refresh } from '../api/live.ts';
import type { Operation } from '../api/request.ts';
import { type WritePermission, useMissingPermission } from '../api/permissions.ts';
import { CopyButton } from './copy.tsx';
import { Dialog } from './dialog.tsx';
import { TextField } from './fields.tsx';
import { Code } from './values.tsx';

/** A change that waits for the user's confirmation. Every write of the UI is proposed first. */
export interface Proposal extends Operation {
  readonly title: string;
  readonly verb: string;
  /** A description of the change's effect. */
  readonly effect?: ComponentChildren;
  readonly isDangerous?: boolean;
  /** The label of a text that the user may add, and the operation with that text. */
  readonly input?: { readonly label: string; readonly apply: (text: string) => Operation };
  readonly onDone?: (() => void) | undefined;
}

const proposed = signal<Proposal | undefined>(undefined);

export function propose(proposal: Proposal): void {
  proposed.value = proposal;
}

/** Shows the open proposal. It is discarded with its page, so that it cannot run in another datacenter or with another token. */
export function Confirmation() {
  useLayoutEffect(() => () => void (proposed.value = undefined), []);
  return proposed.value === undefined ? null : <ProposalDialog {...proposed.value} />;
}

function ProposalDialog(proposal: Proposal) {
  const { effect, input, onDone } = proposal;
  const [text, setText] = useState('');
  const { command, run } = input?.apply(text) ?? proposal;
  return (
    <Dialog {...proposal} run={run && (() => run().then(refresh).then(onDone))} onClose={() => (proposed.value = undefined)}>
      {effect && <div class="stack">{effect}</div>}
      {input && <TextField label={input.label} value={text} onChange={setText} />}
      <div class="heading">
        <h3>On the command line</h3>
        <CopyButton label="Copy command" text={command} />
      </div>
      <div class="command">
        <Code>{command}</Code>
      </div>
    </Dialog>
  );
}

interface ButtonProps {
  readonly needs: WritePermission;
  /** The click handler. Without one, the button submits its form. */
  readonly onClick?: () => void;
  readonly children: ComponentChildren;
}

/** A button that is off, and says why, when the token lacks the permission. It stays focusable, so that screen readers tell the reason. */
export function WriteButton({ needs, onClick, children }: ButtonProps) {
  const missing = useMissingPermission(needs);
  return (
    <button
      type={onClick ? 'button' : 'submit'}
      class={onClick ? undefined : 'primary'}
      aria-disabled={missing !== undefined}
      title={missing}
      onClick={(event) => (missing === undefined ? onClick?.() : event.preventDefault())}
    >
      {children}
    </button>
  );
}

/** A button that proposes a change. */
export function Action({ needs, label, ...proposal }: Proposal & { needs: WritePermission; label?: string }) {
  return (
    <WriteButton needs={needs} onClick={() => propose(proposal)}>
      {label ?? proposal.verb}
    </WriteButton>
  );
}
