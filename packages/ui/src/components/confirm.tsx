import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { refresh } from '../api/live.ts';
import { useMissingPermission, type WritePermission } from '../api/permissions.ts';
import type { Operation } from '../api/request.ts';
import { CopyButton } from './copy.tsx';
import { Dialog } from './dialog.tsx';
import { type InputProps, type FieldMessages, TextField } from './fields.tsx';
import { Code } from './values.tsx';

/** A change that waits for the user's confirmation. Every write of the UI is proposed first. */
export interface Proposal extends Operation {
  readonly title: string;
  readonly verb: string;
  /** A description of the change's effect. */
  readonly effect?: ComponentChildren;
  readonly isDangerous?: boolean;
  /** The fields that the user fills in, and the operation with their texts in the same order. */
  readonly input?: { readonly fields: readonly ProposalField[]; readonly apply: (...texts: string[]) => Operation };
  readonly onDone?: (() => void) | undefined;
}

/** A field of the confirmation. Its `value` is the text that it starts with, and `check` judges each text that the user enters. */
type ProposalField = Omit<InputProps, 'value' | 'onChange'> & { readonly value?: string; readonly check?: (text: string) => FieldMessages };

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
  const [texts, setTexts] = useState(input?.fields.map(({ value = '' }) => value) ?? []);
  const { command, run } = input?.apply(...texts) ?? proposal;
  return (
    <Dialog {...proposal} run={run && (() => run().then(refresh).then(onDone))} onClose={() => (proposed.value = undefined)}>
      {effect && <div class="stack">{effect}</div>}
      {input?.fields.map(({ check, ...field }, at) => (
        <TextField {...field} {...check?.(texts[at] ?? '')} value={texts[at] ?? ''} onChange={(text) => setTexts(texts.with(at, text))} />
      ))}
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
