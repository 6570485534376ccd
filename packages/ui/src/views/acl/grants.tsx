import type { AclToken } from '@lictor/protocol';
import { useState } from 'preact/hooks';
import { datacenter } from '../../api/location.ts';
import { TextField } from '../../components/fields.tsx';
import { splitList } from '../../text/format.ts';

/** What a token or a role grants, as the API's JSON has it. */
export interface Grants extends Partial<Pick<AclToken, 'NodeIdentities' | 'TemplatedPolicies'>> {
  readonly Policies?: readonly { readonly Name: string }[];
  readonly Roles?: readonly { readonly Name: string }[];
  readonly ServiceIdentities?: readonly { readonly ServiceName: string }[];
}

export function describeGrants({
  Policies = [],
  Roles = [],
  ServiceIdentities = [],
  NodeIdentities = [],
  TemplatedPolicies = [],
}: Grants): string[] {
  return [
    ...Policies.map(({ Name }) => `policy ${Name}`),
    ...Roles.map(({ Name }) => `role ${Name}`),
    ...ServiceIdentities.map(({ ServiceName }) => `service ${ServiceName}`),
    ...NodeIdentities.map(({ NodeName }) => `node ${NodeName}`),
    ...TemplatedPolicies.map(({ TemplateName, TemplateVariables }) => `${TemplateName} ${TemplateVariables?.name ?? ''}`.trim()),
  ];
}

export function GrantFields({ initial, hasRoles, onChange }: { initial: Grants; hasRoles: boolean; onChange: (grants: Grants) => void }) {
  const linkTo = (Name: string) => ({ Name });
  return (
    <>
      <NameList label="Policies" initial={initial.Policies} by="Name" create={linkTo} onChange={(Policies) => onChange({ Policies })} />
      {hasRoles && <NameList label="Roles" initial={initial.Roles} by="Name" create={linkTo} onChange={(Roles) => onChange({ Roles })} />}
      <NameList
        label="Service identities"
        initial={initial.ServiceIdentities}
        by="ServiceName"
        create={(ServiceName) => ({ ServiceName })}
        onChange={(ServiceIdentities) => onChange({ ServiceIdentities })}
      />
      <NameList
        label="Node identities"
        initial={initial.NodeIdentities}
        by="NodeName"
        create={(NodeName) => ({ NodeName, Datacenter: datacenter.value })}
        onChange={(NodeIdentities) => onChange({ NodeIdentities })}
      />
    </>
  );
}

interface NameListProps<Item> {
  readonly label: string;
  readonly initial: readonly Item[] | undefined;
  readonly by: keyof Item;
  readonly create: (name: string) => Item;
  readonly onChange: (items: readonly Item[]) => void;
}

/** A name that stays in the list keeps its initial items, so that an identity does not lose its limit to some datacenters. */
function NameList<Item>({ label, initial = [], by, create, onChange }: NameListProps<Item>) {
  const [itemsOf] = useState(() => Map.groupBy(initial, (item) => String(item[by])));
  const [text, setText] = useState([...itemsOf.keys()].join(', '));
  const change = (edited: string): void => {
    setText(edited);
    onChange(splitList(edited).flatMap((name) => itemsOf.get(name) ?? [create(name)]));
  };
  return <TextField label={label} placeholder="names, separated by commas" value={text} onChange={change} />;
}
