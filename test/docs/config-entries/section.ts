/** What docs/reference/config-entries.md says about a kind of config entry, or about a block in one. Types come from the schemas. */
export interface Section {
  /** The name of a kind, or the heading of a block. */
  readonly title: string;
  readonly text?: string;
  /** An entry in HCL, as it goes on after its `Kind`. */
  readonly example?: string;
  /** The titles of the sections whose fields this one has too. */
  readonly includes?: readonly string[];
  /** The keys are dotted paths. A plain block that only groups described fields needs no description. */
  readonly fields: Readonly<Record<string, Description>>;
}

export interface Description {
  readonly obeyedBy: 'both' | 'Envoy' | 'servers' | 'no effect' | 'refused';
  readonly meaning: string;
  readonly byDefault: string;
  /** The titles of the sections that describe the fields inside of this one. */
  readonly includes: readonly string[];
}

export const ENTERPRISE = 'Consul Enterprise only.';

export const both = describer('both');
export const envoy = describer('Envoy');
export const servers = describer('servers');
export const noEffect = describer('no effect');
export const refused = describer('refused');

export function block(includes: readonly string[], description: Description): Description {
  return { ...description, includes };
}

function describer(obeyedBy: Description['obeyedBy']): (meaning: string, byDefault?: string) => Description {
  return (meaning, byDefault = '') => ({ obeyedBy, meaning, byDefault, includes: [] });
}
