import { parseXml, XmlElement } from '@rgrove/parse-xml';
import { refuse } from '../verifier.ts';

const PRINCIPAL_ARN = /^arn:([\w-]+):(?:iam|sts)::(\d+):(user|role|assumed-role|instance-profile)\/(.+)$/;

export interface IamCaller {
  /** The ARN of the user or role, without its path: STS does not tell the path of a role. */
  readonly arn: string;
  readonly name: string;
  readonly id: string;
  readonly accountId: string;
}

export interface IamEntity {
  /** The ARN of the user or role, including its path. */
  readonly arn: string;
  readonly id: string;
  readonly path: string;
  readonly tags: ReadonlyMap<string, string>;
}

/** Reads the answer to `sts:GetCallerIdentity`. */
export function parseIamCaller(xml: string): IamCaller {
  const result = child(parseRoot(xml, ['GetCallerIdentityResponse']), 'GetCallerIdentityResult');
  const arn = child(result, 'Arn').text;
  const [, partition, account, type, resource = ''] = PRINCIPAL_ARN.exec(arn) ?? refuse(`${arn} is neither an IAM user nor an IAM role`);
  // The ARN and the id of an assumed role end in the name of the session, which the caller has chosen.
  const isSession = type === 'assumed-role';
  const name = resource.split('/').at(isSession ? 0 : -1) ?? '';
  const [id = ''] = child(result, 'UserId').text.split(':');
  return {
    arn: `arn:${partition}:iam::${account}:${isSession ? 'role' : type}/${name}`,
    name,
    id,
    accountId: child(result, 'Account').text,
  };
}

/** Reads the answer to `iam:GetRole` or `iam:GetUser`. */
export function parseIamEntity(xml: string): IamEntity {
  const root = parseRoot(xml, ['GetRoleResponse', 'GetUserResponse']);
  const kind = root.name === 'GetRoleResponse' ? 'Role' : 'User';
  const entity = child(child(root, `Get${kind}Result`), kind);
  const tags = children(entity, 'Tags').flatMap((list) => children(list, 'member'));
  return {
    arn: child(entity, 'Arn').text,
    id: child(entity, `${kind}Id`).text,
    path: child(entity, 'Path').text,
    tags: new Map(tags.map((tag) => [child(tag, 'Key').text, child(tag, 'Value').text])),
  };
}

/**
 * Parses the root element. It must span the whole response, so that XML which AWS quotes from the request cannot pass as the response
 * (CVE-2020-16250).
 */
function parseRoot(xml: string, names: readonly string[]): XmlElement {
  const root = maybeRoot(xml);
  return root !== null && names.includes(root.name) ? root : refuse(`the answer of AWS is not a ${names.join(' or ')}`);
}

function maybeRoot(xml: string): XmlElement | null {
  try {
    return parseXml(xml.trim()).root;
  } catch {
    return null;
  }
}

function children(parent: XmlElement, name: string): XmlElement[] {
  return parent.children.filter((node) => node instanceof XmlElement).filter((element) => element.name === name);
}

function child(parent: XmlElement, name: string): XmlElement {
  const [first, second] = children(parent, name);
  return first !== undefined && second === undefined ? first : refuse(`the answer of AWS must have exactly one ${name}`);
}
