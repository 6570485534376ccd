import type { ComponentChildren } from 'preact';
import { Checkbox, type Editing, Select, TextField } from '../../components/fields.tsx';
import { PATH_TESTS, testOf, VALUE_TESTS } from '../../text/match.ts';
import type { HeaderCondition, Permission } from './pair.ts';

export const NEW_PERMISSION: Permission = { Action: 'allow', HTTP: { PathPrefix: '/' } };
const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'];

/** Edits L7 permissions. Fields that the form does not show, such as JWT requirements, stay as they are. */
export function PermissionList({ value: all, onChange }: Editing<readonly Permission[]>) {
  return (
    <>
      <p class="muted">The first permission that matches decides. The default policy decides about other requests.</p>
      {all.map((permission, position) => (
        <fieldset>
          <legend>Permission {position + 1}</legend>
          <PermissionFields value={permission} onChange={(changed) => onChange(all.with(position, changed))}>
            {position > 0 && (
              <button type="button" onClick={() => onChange(all.toSpliced(position, 1).toSpliced(position - 1, 0, permission))}>
                Move up
              </button>
            )}
            {all.length > 1 && (
              <button type="button" onClick={() => onChange(all.toSpliced(position, 1))}>
                Remove
              </button>
            )}
          </PermissionFields>
        </fieldset>
      ))}
      <div>
        <button type="button" onClick={() => onChange([...all, NEW_PERMISSION])}>
          Add permission
        </button>
      </div>
    </>
  );
}

function PermissionFields({ value, onChange, children }: Editing<Permission> & { children: ComponentChildren }) {
  const { HTTP = {} } = value;
  const { Methods = [], Header = [] } = HTTP;
  const test = testOf(PATH_TESTS, HTTP) ?? 'PathPrefix';
  const change = (fields: Permission['HTTP']): void => onChange({ ...value, HTTP: { ...HTTP, ...fields } });
  return (
    <>
      <div class="row">
        <Select
          label="Verdict"
          value={value.Action}
          onChange={(verdict) => onChange({ ...value, Action: verdict })}
          options={['allow', 'deny']}
        />
        <Select
          label="If the path"
          value={test}
          onChange={(next) => change({ [test]: undefined, [next]: HTTP[test] ?? '' })}
          options={PATH_TESTS}
        />
        <TextField label="Path" value={HTTP[test] ?? ''} onChange={(text) => change({ [test]: text })} />
      </div>
      <div class="row" role="group" aria-label="Methods; none means all">
        {[...new Set([...METHODS, ...Methods])].map((method) => (
          <Checkbox
            label={method}
            value={Methods.includes(method)}
            onChange={(isOn) => change({ Methods: isOn ? [...Methods, method] : Methods.filter((each) => each !== method) })}
          />
        ))}
      </div>
      {Header.map((header, position) => (
        <div class="row">
          <HeaderFields value={header} onChange={(changed) => change({ Header: Header.with(position, changed) })} />
          <button type="button" onClick={() => change({ Header: Header.toSpliced(position, 1) })}>
            Remove header
          </button>
        </div>
      ))}
      <div class="row">
        <button type="button" onClick={() => change({ Header: [...Header, { Name: '', Exact: '' }] })}>
          Add header
        </button>
        {children}
      </div>
    </>
  );
}

function HeaderFields({ value, onChange }: Editing<HeaderCondition>) {
  const test = testOf(VALUE_TESTS, value) ?? 'Present';
  const text = test === 'Present' ? '' : (value[test] ?? '');
  return (
    <>
      <TextField label="Header" value={value.Name} onChange={(Name) => onChange({ ...value, Name })} required />
      <Select
        label="Test"
        value={test}
        onChange={(next) => onChange({ ...value, [test]: undefined, [next]: next === 'Present' || text })}
        options={{ ...VALUE_TESTS, Present: 'is present' }}
      />
      {test !== 'Present' && (
        <TextField label="Value" value={text} onChange={(changed) => onChange({ ...value, [test]: changed })} required />
      )}
      <Checkbox label="Invert" value={value.Invert ?? false} onChange={(Invert) => onChange({ ...value, Invert })} />
    </>
  );
}
