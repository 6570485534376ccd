import { type IconNode, Inbox } from 'lucide';
import type { ComponentChildren } from 'preact';
import { CopyButton } from './copy.tsx';
import { Icon } from './icon.tsx';
import { Code } from './values.tsx';

interface Props {
  readonly title: string;
  readonly icon?: IconNode | undefined;
  /** A command that creates the first of what is missing. */
  readonly command?: string | undefined;
  /** A sentence or two on how to fill the page. */
  readonly children?: ComponentChildren;
}

/** Takes the place of a list or a drawing that has nothing to show. */
export function Empty({ title, icon = Inbox, command, children }: Props) {
  return (
    <div class="empty">
      <Icon of={icon} />
      <strong>{title}</strong>
      {children && <div>{children}</div>}
      {command !== undefined && (
        <div class="example">
          <Code>{command}</Code>
          <CopyButton label="Copy command" text={command} />
        </div>
      )}
    </div>
  );
}
