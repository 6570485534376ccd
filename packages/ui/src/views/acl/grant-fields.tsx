import { isIdentityName, POLICY_TEMPLATES } from '@lictor/mesh/browser/acl/internal';
import { useLive, useServiceNames } from '../../api/live.ts';
import { datacenter } from '../../api/location.ts';
import type { ControlProps, Editing } from '../../components/fields.tsx';
import { Picker } from '../../components/picker.tsx';
import type { PickerOption } from '../../text/picker-options.ts';
import { findServicesProblem, parseNode, parseService } from './checks.ts';
import { type AclObject, formatNode, formatService, formatTemplate, type Link, type TemplatedPolicy } from './model.ts';

const NAME_RULE = 'A name has lower-case letters, digits, and inner - and _.';
const TEMPLATES = [...POLICY_TEMPLATES.values()];

interface Props extends Editing<AclObject> {
  readonly hasRoles: boolean;
  /** A problem of the grants as a whole, which the first picker shows. */
  readonly problem: string | undefined;
}

export function GrantFields({ value, onChange, hasRoles, problem }: Props) {
  const { Policies = [], Roles = [], ServiceIdentities = [], NodeIdentities = [], TemplatedPolicies = [], Local = false } = value;
  const services = useServiceNames();
  const nodes = useLive<{ readonly Node: string }[]>('/v1/catalog/nodes').value ?? [];
  return (
    <fieldset>
      <legend>Grants</legend>
      <LinkPicker label="Policies" value={Policies} onChange={(links) => onChange({ Policies: links })} problem={problem} />
      {hasRoles && <LinkPicker label="Roles" value={Roles} onChange={(links) => onChange({ Roles: links })} />}
      <div class="columns">
        <Picker
          label="Service identities"
          placeholder="Search, or type web:dc1,dc2"
          value={ServiceIdentities}
          onChange={(identities) => onChange({ ServiceIdentities: identities })}
          nameOf={formatService}
          options={services.flatMap((name) => option(parseService(name)))}
          parse={(text) => option(parseService(text), 'as typed')}
          nothing={NAME_RULE}
          problem={findServicesProblem(ServiceIdentities, Local)}
        />
        <Picker
          label="Node identities"
          placeholder="Search, or type node-1:dc1"
          value={NodeIdentities}
          onChange={(identities) => onChange({ NodeIdentities: identities })}
          nameOf={formatNode}
          options={nodes.flatMap(({ Node }) => option(parseNode(Node, datacenter.value)))}
          parse={(text) => option(parseNode(text, datacenter.value), 'as typed')}
          nothing={NAME_RULE}
        />
      </div>
      <Picker
        label="Templated policies"
        placeholder="Search, or type the name of a service, node or gateway"
        value={TemplatedPolicies}
        onChange={(policies) => onChange({ TemplatedPolicies: policies })}
        nameOf={formatTemplate}
        options={TEMPLATES.flatMap(({ TemplateName, Schema, Description }) => (Schema ? [] : option({ TemplateName }, Description)))}
        parse={fillTemplates}
        nothing={`Type a name, such as web or builtin/service:web. ${NAME_RULE}`}
      />
    </fieldset>
  );
}

interface LinkProps extends ControlProps<readonly Link[]> {
  readonly problem?: string | undefined;
}

function LinkPicker({ label, problem, ...props }: LinkProps) {
  const what = label.toLowerCase();
  const { value: rows, error } = useLive<(Link & { readonly Description: string })[]>(`/v1/acl/${what}`);
  const ids = new Set(rows?.map(({ ID }) => ID));
  const deleted = rows && props.value.find(({ ID }) => !ids.has(ID));
  return (
    <Picker
      {...props}
      label={label}
      placeholder={`Search ${what}`}
      nameOf={({ Name }) => Name}
      options={rows?.map(({ ID, Name, Description }) => ({ item: { ID, Name }, detail: Description })) ?? []}
      nothing={rows === undefined ? error || 'Loading…' : `No ${what} match.`}
      problem={deleted ? `${deleted.Name} has been deleted.` : problem}
    />
  );
}

/** Offers each template that takes a name, for `web` as well as for `builtin/service:web`. */
function fillTemplates(text: string): PickerOption<TemplatedPolicy>[] {
  const name = text.slice(text.indexOf(':') + 1);
  if (!isIdentityName(name)) return [];
  return TEMPLATES.flatMap(({ TemplateName, Schema, Description }) =>
    Schema ? option({ TemplateName, TemplateVariables: { name } }, Description) : [],
  );
}

function option<Item>(item: Item | undefined, detail?: string): PickerOption<Item>[] {
  return item === undefined ? [] : [{ item, detail }];
}
